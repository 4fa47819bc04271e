import { type Bytes, bytesEqual, bytesOfKey, type Key } from '../../../../foundation/base/index.ts';
import { allKeys, type CommandEntry, entriesOf, noKeys } from '../../commandEntry.ts';
import { argumentTextMax, patchedBytesMax } from '../../limits.ts';
import { fail, type Plan, type ProcedureStore, sayOk } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { executeOrRefuse, procedure, Refusal, stringAt } from '../procedures/procedure.ts';
import { StringPatch } from '../procedures/stringPatch.ts';
import { always, put } from '../stringOptions.ts';
import { cachedCountOf, emptyValue, encodeRegisters, hasValidHeader, isDense, mergeInto } from './encoding.ts';
import { addElement, estimate, type Registers, registerCount } from './registers.ts';

const entry = entriesOf('hyperloglog', allKeys);

/** HyperLogLog: strings that estimate the number of distinct elements. */
export const hyperloglogCommands: readonly CommandEntry[] = [
  entry('pfadd', -2, 'write denyoom fast', '2.8.9', 'Adds elements to a HyperLogLog.', planAdd, [1, 1, 1]),
  entry('pfcount', -2, 'readonly', '2.8.9', 'Estimates the distinct elements of HyperLogLogs.', planCount),
  entry('pfmerge', -2, 'write denyoom', '2.8.9', 'Merges HyperLogLogs into the first one.', planMerge),
  entry('pfdebug', 3, 'write denyoom admin', '2.8.9', 'Inspects a HyperLogLog.', planDebug, [2, 2, 1]),
  entry('pfselftest', 1, 'admin', '2.8.9', 'Checks the encodings and the estimate.', planSelfTest, noKeys),
];

function valueAt(store: ProcedureStore, key: Key): Bytes | undefined {
  // Even a short value is decoded to all registers, of which about 16 take the time of one element.
  store.charge(registerCount / 16);

  const value = stringAt(store, key);
  if (value === undefined || hasValidHeader(value)) return value;
  throw new Refusal('WRONGTYPE Key is not a valid HyperLogLog string value.');
}

/** The registers of a value, or their union with `registers`. */
function registersOf(value: Bytes | undefined, registers: Registers = new Uint8Array(registerCount)): Registers {
  if (value === undefined || mergeInto(registers, value)) return registers;
  throw new Refusal('INVALIDOBJ Corrupted HLL object detected');
}

/** A dense value has 12 KiB, of which an element changes one or two bytes. */
function write(store: ProcedureStore, key: Key, old: Bytes | undefined, value: Bytes): void {
  if (old?.length === value.length) {
    const patch = new StringPatch(old);
    let changes = 0;
    for (let at = 0; at < value.length && changes <= patchedBytesMax; at++) {
      if (value[at] === old[at]) continue;
      patch.set(at, value[at]!);
      changes++;
    }
    if (changes <= patchedBytesMax) return patch.write(store, key);
  }
  executeOrRefuse(store, put(key, value, always, { kind: 'keep' }, false));
}

function planAdd(request: Request): Plan {
  const key = request.key(1);
  const elements = Array.from({ length: request.count - 2 }, (_, i) => request.copy(i + 2));
  return procedure('write', [key], (store, reply) => {
    const old = valueAt(store, key);
    const registers = registersOf(old);
    let isChanged = old === undefined;
    store.charge(elements.length);
    for (const element of elements) if (addElement(registers, element)) isChanged = true;

    const before = old ?? emptyValue;
    if (isChanged) write(store, key, old, encodeRegisters(registers, before, isDense(before)));
    reply.integer(isChanged ? 1 : 0);
  });
}

/** Redis caches the count in the value. Here that would turn a read into a replicated write. */
function planCount(request: Request): Plan {
  const keys = request.keys(1);
  return procedure('read', keys, (store, reply) => {
    const registers = new Uint8Array(registerCount);
    for (const key of keys) {
      const value = valueAt(store, key);
      const cached = keys.length === 1 && value !== undefined ? cachedCountOf(value) : undefined;
      if (cached !== undefined) return reply.integer(cached);
      registersOf(value, registers);
    }
    // Only a forged value has an estimate beyond 64 bits.
    const count = estimate(registers);
    reply.integer(count < 2 ** 63 ? BigInt(count) : 2n ** 63n - 1n);
  });
}

function planMerge(request: Request): Plan {
  const to = request.key(1);
  const keys = request.keys(1);
  return procedure('write', keys, (store, reply) => {
    const registers = new Uint8Array(registerCount);
    let hasDense = false;
    for (const key of keys) {
      const value = valueAt(store, key);
      registersOf(value, registers);
      hasDense ||= value !== undefined && isDense(value);
    }

    const old = valueAt(store, to);
    write(store, to, old, encodeRegisters(registers, old ?? emptyValue, hasDense));
    reply.ok();
  });
}

function planDebug(request: Request): Plan {
  const action = request.word(1);
  const key = request.key(2);
  if (!['encoding', 'getreg', 'todense'].includes(action))
    return fail(`ERR Unknown PFDEBUG subcommand '${request.key(1).slice(0, argumentTextMax)}'`);
  return procedure(action === 'encoding' ? 'read' : 'write', [key], (store, reply) => {
    const value = valueAt(store, key);
    if (value === undefined) return reply.error('ERR The specified key does not exist');

    const wasDense = isDense(value);
    const registers = action === 'encoding' ? undefined : registersOf(value);
    if (registers === undefined) return reply.simple(wasDense ? 'dense' : 'sparse');

    if (!wasDense) write(store, key, value, encodeRegisters(registers, value, true));
    if (action === 'todense') return reply.integer(wasDense ? 0 : 1);

    reply.array(registerCount);
    for (const rank of registers) reply.integer(rank);
  });
}

/** Much shorter than the test of Redis, because the other clients of the peer wait meanwhile. */
function planSelfTest(): Plan {
  const registers = new Uint8Array(registerCount);
  const count = 1_000;
  for (let i = 0; i < count; i++) addElement(registers, bytesOfKey(String(i)));

  const isKept = (mustBeDense: boolean): boolean =>
    bytesEqual(registersOf(encodeRegisters(registers, emptyValue, mustBeDense)), registers);
  if (!isKept(false) || !isKept(true)) return fail('TESTFAILED dense/sparse disagree');
  return Math.abs(estimate(registers) - count) < count / 20 ? sayOk : fail('TESTFAILED Too big error');
}
