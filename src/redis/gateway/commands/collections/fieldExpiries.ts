import { levelFor } from '../../../../foundation/base/index.ts';
import type { Expiry, PlainAnswer } from '../../../../store/command/index.ts';
import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { ask, type Plan, type RenderReply } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import type { TimeUnit } from '../numbers.ts';
import { renderAnswer, rendererOf, renderFlag } from '../render.ts';
import { never } from '../stringOptions.ts';
import { expiryAt, namesAt, parseExpireOptions, parseFieldOptions } from './fieldArguments.ts';

const past: Expiry = { kind: 'at', atMs: 0 };
const noField = -2;
const noLifetime = -1;

/** The commands for fields of hashes that expire. */
export const fieldExpiryCommands: readonly CommandEntry[] = [
  expiring('hexpire', 'in seconds', { unitMs: 1000, isAbsolute: false }),
  expiring('hpexpire', 'in milliseconds', { unitMs: 1, isAbsolute: false }),
  expiring('hexpireat', 'to a Unix time in seconds', { unitMs: 1000, isAbsolute: true }),
  expiring('hpexpireat', 'to a Unix time in milliseconds', { unitMs: 1, isAbsolute: true }),
  lifetimes('httl', 'in seconds from now', { unitMs: 1000, isAbsolute: false }),
  lifetimes('hpttl', 'in milliseconds from now', { unitMs: 1, isAbsolute: false }),
  lifetimes('hexpiretime', 'as Unix time in seconds', { unitMs: 1000, isAbsolute: true }),
  lifetimes('hpexpiretime', 'as Unix time in milliseconds', { unitMs: 1, isAbsolute: true }),
  entry('hpersist', -5, 'write fast', '7.4.0', 'Removes the expiry of fields of a hash.', planPersist),
  entry('hgetdel', -5, 'write fast', '8.0.0', 'Removes fields of a hash, and returns their values.', planTake),
  entry('hgetex', -5, 'write fast', '8.0.0', 'Returns fields of a hash, and sets their expiry.', planGet),
  entry('hsetex', -6, 'write denyoom fast', '8.0.0', 'Sets fields of a hash with their expiry.', planPut),
];

function entry(
  name: string,
  arity: number,
  flags: string,
  since: string,
  summary: string,
  plan: (request: Request) => Plan,
): CommandEntry {
  const level = levelFor.fieldExpiries;

  return entriesOf('hash')(name, arity, flags, since, summary, (request, _client, context) =>
    context.level() < level ? { kind: 'postponed', level } : plan(request),
  );
}

function expiring(name: string, how: string, unit: TimeUnit): CommandEntry {
  const renderReply = renderEach((one) => ({ ok: 1, notDone: 0, lifetime: 2 })[one.kind as string] ?? noField);

  return entry(name, -6, 'write fast', '7.4.0', `Sets the expiry of fields of a hash ${how}.`, (request) => {
    const expiry = expiryAt(request, 2, unit);
    if ('error' in expiry) return expiry;

    const options = parseExpireOptions(request);
    if ('error' in options) return options;

    return ask({ kind: 'expireFields', key: request.key(1), expiry, ...options }, renderReply);
  });
}

function lifetimes(name: string, how: string, { unitMs, isAbsolute }: TimeUnit): CommandEntry {
  const renderReply = renderEach((one) => {
    if (one.kind !== 'lifetime') return noField;

    const timeMs = isAbsolute ? one.expiresAtMs : one.remainingMs;
    return timeMs === undefined ? noLifetime : Math.ceil(timeMs / unitMs);
  });

  return entry(name, -5, 'readonly fast', '7.4.0', `Returns the expiry of fields of a hash ${how}.`, (request) => {
    const names = namesAt(request, 2);
    return 'error' in names ? names : ask({ kind: 'fieldLifetimes', key: request.key(1), names }, renderReply);
  });
}

function planPersist(request: Request): Plan {
  const names = namesAt(request, 2);
  if ('error' in names) return names;

  const renderReply = renderEach(({ kind }) => (kind === 'ok' ? 1 : kind === 'notDone' ? noLifetime : noField));
  return ask({ kind: 'expireFields', key: request.key(1), names, expiry: never, when: 'present' }, renderReply);
}

function planTake(request: Request): Plan {
  const names = namesAt(request, 2);
  if ('error' in names) return names;

  return ask({ kind: 'getAndExpireFields', key: request.key(1), names, expiry: past }, renderAnswer);
}

function planGet(request: Request): Plan {
  const options = parseFieldOptions(request, 'get');
  if ('error' in options) return options;

  const { first, end, expiry = { kind: 'keep' } } = options;
  const names = request.keys(first).slice(0, end - first);
  return ask({ kind: 'getAndExpireFields', key: request.key(1), names, expiry }, renderAnswer);
}

function planPut(request: Request): Plan {
  const options = parseFieldOptions(request, 'put');
  if ('error' in options) return options;

  const { first, end, expiry = never, when } = options;
  const fields = [];
  for (let i = first; i < end; i += 2) fields.push({ name: request.key(i), value: request.copy(i + 1) });

  return ask({ kind: 'putFields', key: request.key(1), fields, expiry, when }, renderFlag);
}

function renderEach(numberOf: (answer: PlainAnswer) => number): RenderReply {
  return rendererOf('many', (reply, { answers }) => {
    reply.array(answers.length);
    for (const one of answers) reply.integer(numberOf(one));
  });
}
