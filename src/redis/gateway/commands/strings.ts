import type { Bytes, Key } from '../../../foundation/base/index.ts';
import type { Condition } from '../../../store/command/index.ts';
import { allKeys, type CommandEntry, entriesOf } from '../commandEntry.ts';
import {
  ask,
  fail,
  notAnInteger,
  type Plan,
  type RenderReply,
  syntaxError,
  tooLongValue,
  wrongArity,
} from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { integerAt, numberAt } from './numbers.ts';
import { renderAnswer, renderFlag } from './render.ts';
import { always, expiryOf, never, parseExpiry, parseOptions, put } from './stringOptions.ts';

const entry = entriesOf('string');
const absent: Condition = { kind: 'absent' };

/** Strings: read and write, whole or in part. */
export const stringCommands: readonly CommandEntry[] = [
  entry('get', 2, 'readonly fast', '1.0.0', 'Returns the value of a key.', (request) =>
    ask({ kind: 'get', key: request.key(1) }, renderAnswer),
  ),
  entry(
    'set',
    -3,
    'write denyoom',
    '1.0.0',
    'Sets the value of a key, optionally with a condition and an expiry.',
    planSet,
  ),
  entry(
    'mget',
    -2,
    'readonly fast',
    '1.0.0',
    'Returns the values of several keys, read atomically.',
    (request) => ask({ kind: 'getMany', keys: request.keys(1) }, renderAnswer),
    allKeys,
  ),
  entry(
    'mset',
    -3,
    'write denyoom',
    '1.0.1',
    'Sets the values of several keys atomically.',
    (request) => planPutMany(request, false, renderAnswer),
    [1, -1, 2],
  ),
  entry(
    'msetnx',
    -3,
    'write denyoom',
    '1.0.1',
    'Sets the values of several keys atomically, if none of them exists.',
    (request) => planPutMany(request, true, renderFlag),
    [1, -1, 2],
  ),
  entry('getset', 3, 'write denyoom fast', '1.0.0', 'Sets the value of a key and returns the old one.', (request) =>
    ask(put(request.key(1), request.copy(2), always, never, true), renderAnswer),
  ),
  entry('getdel', 2, 'write fast', '6.2.0', 'Returns the value of a key and deletes the key.', (request) =>
    ask({ kind: 'take', key: request.key(1) }, renderAnswer),
  ),
  entry('getex', -2, 'write fast', '6.2.0', 'Returns the value of a key and sets or removes its expiry.', planGetEx),
  entry('setnx', 3, 'write denyoom fast', '1.0.0', 'Sets the value of a key if it does not exist.', (request) =>
    ask(put(request.key(1), request.copy(2), absent, never, false), renderFlag),
  ),
  entry('setex', 4, 'write denyoom', '2.0.0', 'Sets the value of a key and its expiry in seconds.', (request) =>
    planSetExpiring(request, 'setex', 1000),
  ),
  entry('psetex', 4, 'write denyoom', '2.6.0', 'Sets the value of a key and its expiry in milliseconds.', (request) =>
    planSetExpiring(request, 'psetex', 1),
  ),
  entry('append', 3, 'write denyoom fast', '2.0.0', 'Appends a string to the value of a key.', (request) =>
    ask({ kind: 'append', key: request.key(1), value: request.copy(2) }, renderAnswer),
  ),
  entry('strlen', 2, 'readonly fast', '2.2.0', 'Returns the length of the value of a key.', (request) =>
    ask({ kind: 'length', key: request.key(1) }, renderAnswer),
  ),
  entry('getrange', 4, 'readonly', '2.4.0', 'Returns a part of the value of a key.', planGetRange),
  entry('substr', 4, 'readonly', '1.0.0', 'Returns a part of the value of a key.', planGetRange),
  entry('setrange', 4, 'write denyoom', '2.2.0', 'Overwrites a part of the value of a key.', planSetRange),
];

function planSet(request: Request): Plan {
  const options = parseOptions(request, 3, true);
  if (options === undefined) return syntaxError;
  const expiry = options.expiry === undefined ? never : parseExpiry(request, options.expiry, 'set');
  if (expiry.kind === 'fail') return expiry;
  return ask(put(request.key(1), request.copy(2), options.when, expiry, options.returnPrevious), renderAnswer);
}

function planGetEx(request: Request): Plan {
  const key = request.key(1);
  const options = parseOptions(request, 2, false);
  if (options === undefined) return syntaxError;
  if (options.expiry === undefined) return ask({ kind: 'get', key }, renderAnswer);

  const expiry = parseExpiry(request, options.expiry, 'getex');
  if (expiry.kind === 'fail') return expiry;
  return ask({ kind: 'getAndExpire', key, expiry }, renderAnswer);
}

function planSetExpiring(request: Request, name: string, unitMs: 1 | 1000): Plan {
  const expiry = expiryOf(request, 2, { unitMs, isAbsolute: false }, name);
  if (expiry.kind === 'fail') return expiry;
  return ask(put(request.key(1), request.copy(3), always, expiry, false), renderAnswer);
}

function planPutMany(request: Request, whenAllAbsent: boolean, renderReply: RenderReply): Plan {
  if (request.count % 2 === 0) return wrongArity(request.word(0));
  const entries: { key: Key; value: Bytes }[] = [];
  for (let i = 1; i < request.count; i += 2) entries.push({ key: request.key(i), value: request.copy(i + 1) });
  return ask({ kind: 'putMany', entries, whenAllAbsent }, renderReply);
}

function planGetRange(request: Request): Plan {
  const first = numberAt(request, 2);
  const last = numberAt(request, 3);
  if (first === undefined || last === undefined) return notAnInteger;
  return ask({ kind: 'part', key: request.key(1), first, last }, renderAnswer);
}

function planSetRange(request: Request): Plan {
  const offset = integerAt(request, 2);
  if (offset === undefined) return notAnInteger;
  if (offset < 0) return fail('ERR offset is out of range');

  const key = request.key(1);
  if (request.view(3).length === 0) return ask({ kind: 'length', key }, renderAnswer);
  if (typeof offset === 'bigint') return tooLongValue;
  return ask({ kind: 'overwrite', key, offset, value: request.copy(3) }, renderAnswer);
}
