import { type Bytes, emptyBytes } from '../../../../foundation/base/index.ts';
import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { ask, type Failure, fail, notAnInteger, type Plan, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { executeOrRefuse, procedure, stringAt } from '../procedures/procedure.ts';
import { rendererOf } from '../render.ts';
import { always, never, put } from '../stringOptions.ts';
import { planBitfield } from './bitfield.ts';
import { bitOffsetAt, invalidOffset } from './bitOffset.ts';
import { type BitRange, bitAt, bitsIn, countOnes, findBit } from './bitRange.ts';

const entry = entriesOf('bitmap');

/** Strings as arrays of bits. */
export const bitmapCommands: readonly CommandEntry[] = [
  entry('getbit', 3, 'readonly fast', '2.2.0', 'Returns a bit of a string.', planGetBit),
  entry('setbit', 4, 'write denyoom', '2.2.0', 'Sets or clears a bit of a string.', planSetBit),
  entry('bitcount', -2, 'readonly', '2.6.0', 'Counts the set bits of a string.', planCount),
  entry('bitpos', -3, 'readonly', '2.8.7', 'Finds the first set or clear bit of a string.', planFind),
  entry('bitop', -4, 'write denyoom', '2.6.0', 'Combines strings bit by bit.', planCombine, [2, -1, 1]),
  entry('bitfield', -2, 'write denyoom', '3.2.0', 'Reads and changes integers within a string.', planBitfield),
  entry('bitfield_ro', -2, 'readonly fast', '6.0.0', 'Reads integers within a string.', planBitfield),
];

function planGetBit(request: Request): Plan {
  const offset = bitOffsetAt(request, 2);
  if (offset === undefined) return invalidOffset;
  const renderReply = rendererOf('value', (reply, { value }) => reply.integer(bitAt(value, offset & 7)));
  return ask({ kind: 'part', key: request.key(1), first: offset >>> 3, last: offset >>> 3 }, renderReply);
}

function planSetBit(request: Request): Plan {
  const key = request.key(1);
  const offset = bitOffsetAt(request, 2);
  const bit = numberAt(request, 3);
  if (offset === undefined) return invalidOffset;
  if (bit !== 0 && bit !== 1) return fail('ERR bit is not an integer or out of range');

  const at = offset >>> 3;
  const mask = 0x80 >>> (offset & 7);
  return procedure('write', [key], (store, reply) => {
    const part = executeOrRefuse(store, { kind: 'part', key, first: at, last: at });
    const found = part.kind === 'value' ? part.value[0] : undefined;
    const old = found ?? 0;
    const byte = bit === 1 ? old | mask : old & ~mask;
    if (byte !== found) executeOrRefuse(store, { kind: 'overwrite', key, offset: at, value: Uint8Array.of(byte) });
    reply.integer(old & mask ? 1 : 0);
  });
}

/** `[start [end [BYTE | BIT]]]`. Redis 7.2 reports an invalid range only if the key exists. */
function rangeAt(request: Request, index: number): BitRange | Failure {
  const given = request.count - index;
  if (given > 3) return syntaxError;

  const start = given > 0 ? numberAt(request, index) : 0;
  const end = given > 1 ? numberAt(request, index + 1) : -1;
  if (start === undefined || end === undefined) return notAnInteger;

  const unit = given > 2 ? request.word(index + 2) : 'byte';
  return unit === 'byte' || unit === 'bit' ? { start, end, unit: unit === 'bit' ? 1 : 8 } : syntaxError;
}

function planCount(request: Request): Plan {
  const key = request.key(1);
  const range = request.count === 3 ? syntaxError : rangeAt(request, 2);
  const isBackward = hasBackwardRange(request);

  return procedure('read', [key], (store, reply) => {
    const value = stringAt(store, key);
    if (value === undefined || isBackward) return reply.integer(0);
    if ('error' in range) return reply.error(range.error);
    reply.integer(countOnes(value, ...bitsIn(value, range)));
  });
}

/** Whether BITCOUNT names two negative indexes in the wrong order. Redis then answers before it checks the unit. */
function hasBackwardRange(request: Request): boolean {
  if (request.count !== 4 && request.count !== 5) return false;

  const start = numberAt(request, 2);
  const end = numberAt(request, 3);
  return start !== undefined && end !== undefined && start < 0 && start > end;
}

function planFind(request: Request): Plan {
  const key = request.key(1);
  const bit = numberAt(request, 2);
  const range = rangeAt(request, 3);
  const hasEnd = request.count > 4;
  if (bit === undefined) return notAnInteger;
  if (bit !== 0 && bit !== 1) return fail('ERR The bit argument must be 1 or 0.');

  return procedure('read', [key], (store, reply) => {
    const value = stringAt(store, key);
    if (value === undefined) return reply.integer(bit === 1 ? -1 : 0);
    if ('error' in range) return reply.error(range.error);

    const [from, to] = bitsIn(value, range);
    const found = findBit(value, bit, from, to);
    // Without an end, the string counts as followed by zeros.
    reply.integer(found < 0 && bit === 0 && !hasEnd && from < to ? to : found);
  });
}

/** Each combines a source into a result that is at least as long. */
const operators = new Map<string, (result: Bytes, source: Bytes) => void>([
  [
    'and',
    (result, source) => {
      for (let i = 0; i < source.length; i++) result[i]! &= source[i]!;
      result.fill(0, source.length);
    },
  ],
  [
    'or',
    (result, source) => {
      for (let i = 0; i < source.length; i++) result[i]! |= source[i]!;
    },
  ],
  ['xor', exclusiveOr],
  ['not', exclusiveOr],
]);

function exclusiveOr(result: Bytes, source: Bytes): void {
  for (let i = 0; i < source.length; i++) result[i]! ^= source[i]!;
}

function planCombine(request: Request): Plan {
  const name = request.word(1);
  const to = request.key(2);
  const keys = request.keys(3);
  const combine = operators.get(name);
  if (combine === undefined) return syntaxError;
  if (name === 'not' && keys.length > 1) return fail('ERR BITOP NOT must be called with a single source key.');

  return procedure('write', [to, ...keys], (store, reply) => {
    let length = 0;
    for (const key of keys) length = Math.max(length, stringAt(store, key)?.length ?? 0);
    const result = new Uint8Array(length).fill(name === 'and' || name === 'not' ? 0xff : 0);
    for (const key of keys) combine(result, stringAt(store, key) ?? emptyBytes);
    executeOrRefuse(store, length === 0 ? { kind: 'delete', keys: [to] } : put(to, result, always, never, false));
    reply.integer(length);
  });
}
