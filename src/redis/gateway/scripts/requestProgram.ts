import { encode, type Key, keyOfBytes } from '../../../foundation/base/index.ts';
import type { Answer, Command } from '../../../store/command/index.ts';
import { defaultUser } from '../access/userDirectory.ts';
import { type Program, program, programResultOf } from './program.ts';

const errorMark = '-'.charCodeAt(0);

/**
 * Returns the store command that executes Redis commands atomically, without a connection and with all permissions.
 * `storedKey` is their key, with the prefix of its database. Nothing is executed if one of the `checks` fails.
 */
export function programOfRequests(
  storedKey: Key,
  database: number,
  requests: readonly (readonly Key[])[],
  checks: Program['checks'],
): Command {
  const steps = requests.map((words) => ({ kind: 'request', database, words }) as const);
  const bytes = encode(program, {
    user: defaultUser,
    rules: undefined,
    space: '',
    protocol: 2,
    seed: 0,
    checks,
    steps,
  });

  return { kind: 'script', keys: [storedKey, ...checks.map(({ key }) => key)], program: bytes, sources: [] };
}

/** Returns the errors among the replies to such a command. */
export function errorsOfRequests(answer: Answer): readonly string[] {
  if (answer.kind !== 'ran') return [answer.kind === 'error' ? answer.text : `unexpected answer ${answer.kind}`];

  const result = programResultOf(answer.result);
  if (result.kind !== 'done') return [result.kind === 'aborted' ? result.error : 'a watched key has changed'];

  return result.steps.flatMap((step) =>
    step.kind === 'reply' && step.bytes[0] === errorMark ? keyOfBytes(step.bytes.subarray(1)).trim() : [],
  );
}
