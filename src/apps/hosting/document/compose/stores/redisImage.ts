import { failure, type Result, success } from '../../../../../foundation/base/index.ts';
import { entryOf } from '../../../index.ts';
import type { Replacement } from '../../../service/index.ts';
import type { Draft } from '../service/draft.ts';

/** The options that clients of the managed store would not miss, with their values. */
const harmlessOptions: Readonly<Record<string, RegExp>> = {
  '--appendonly': /^(yes|no)$/,
  '--appendfsync': /^\w+$/,
  '--save': /^[\d ]*$/,
  '--loglevel': /^\w+$/,
  '--port': /^6379$/,
  '--bind': /^0\.0\.0\.0$/,
  '--protected-mode': /^no$/,
  '--databases': /^([1-9]|1[0-6])$/,
  '--maxmemory-policy': /^noeviction$/,
};

/** Reads the command of the official image. Fails with the reason why it must stay a container. */
export function redisReplacement({ container, environment }: Draft): Result<Replacement, string> {
  if (environment.get('VALKEY_EXTRA_FLAGS')?.text) return failure('it sets VALKEY_EXTRA_FLAGS');

  const [program = [], ...options] = groupsOf(container.command ?? []);
  if (!/^((redis|valkey)-server)?$/.test(program.join(' '))) return failure('it has a command of its own');

  let password = '';
  for (const [option = '', ...values] of options) {
    if (option === '--requirepass' && values.length === 1) password = values[0]!;
    else if (!entryOf(harmlessOptions, option)?.test(values.join(' '))) return failure(`it has the option ${option}`);
  }

  return success({ engine: 'redis', password });
}

/** Returns the words before the first option, and then each option with its values. */
function groupsOf(words: readonly string[]): readonly (readonly string[])[] {
  const groups: string[][] = [[]];

  for (const word of words) {
    if (word.startsWith('--')) groups.push([]);
    groups.at(-1)!.push(word);
  }

  return groups;
}
