import { type Bytes, bytesOfKey, keyIn } from '../../../../foundation/base/index.ts';
import { sparseBytesMax } from '../../limits.ts';
import { type Registers, registerCount } from './registers.ts';

// The strings of Redis' HyperLogLog. The header is `HYLL`, a byte for the encoding, three unused bytes, and a cached
// count of eight bytes, lowest first, whose highest bit marks it as stale.
// Dense: six bits for each register, lowest first.
// Sparse: runs. `00llllll` and `01llllll llllllll` are l + 1 zeros; `1vvvvvll` is l + 1 registers of value v + 1.

const magic = 'HYLL';
const encodingAt = 4;
const countAt = 8;
const headerBytes = 16;
const dense = 0;
const sparse = 1;
const denseBytes = headerBytes + (registerCount * 6) / 8;
const sparseValueMax = 32;

/** A HyperLogLog without elements. */
export const emptyValue: Bytes = bytesOfKey(`${magic}\x01${'\0'.repeat(11)}\x7f\xff`);

export function hasValidHeader(value: Bytes): boolean {
  if (value.length < headerBytes || keyIn(value, 0, magic.length) !== magic) return false;
  return isDense(value) ? value.length === denseBytes : value[encodingAt] === sparse;
}

export function isDense(value: Bytes): boolean {
  return value[encodingAt] === dense;
}

/** The count in the header, unless it is stale. */
export function cachedCountOf(value: Bytes): bigint | undefined {
  const count = new DataView(value.buffer, value.byteOffset).getBigInt64(countAt, true);
  return count < 0n ? undefined : count;
}

/** Raises registers to those of a value with a valid header. Returns false if the value is corrupt. */
export function mergeInto(registers: Registers, value: Bytes): boolean {
  if (!isDense(value)) return mergeSparse(registers, value);
  for (let index = 0, at = headerBytes; at < denseBytes; at += 3) {
    let four = value[at]! | (value[at + 1]! << 8) | (value[at + 2]! << 16);
    for (const end = index + 4; index < end; index++, four >>>= 6)
      registers[index] = Math.max(registers[index]!, four & 63);
  }
  return true;
}

function mergeSparse(registers: Registers, value: Bytes): boolean {
  let index = 0;
  let at = headerBytes;
  while (at < value.length && index < registerCount) {
    const code = value[at++]!;
    if (code < 0x40) index += code + 1;
    else if (code < 0x80) index += (code & 0x3f) * 256 + (value[at++] ?? 0) + 1;
    else {
      const rank = ((code >>> 2) & 0x1f) + 1;
      const end = index + (code & 3) + 1;
      if (end > registerCount) return false;
      for (; index < end; index++) registers[index] = Math.max(registers[index]!, rank);
    }
  }
  return index === registerCount && at === value.length;
}

/** Returns the value that replaces `old`, with a stale count. It is sparse if that is allowed and the registers fit. */
export function encodeRegisters(registers: Registers, old: Bytes, mustBeDense: boolean): Bytes {
  const short = mustBeDense ? undefined : encodeSparse(registers);
  const value = short ?? encodeDense(registers);
  value.set(old.subarray(0, headerBytes));
  value[encodingAt] = short === undefined ? dense : sparse;
  value[headerBytes - 1]! |= 0x80;
  return value;
}

function encodeDense(registers: Registers): Bytes {
  const value = new Uint8Array(denseBytes);
  for (let i = 0, at = headerBytes; i < registerCount; i += 4) {
    const four = registers[i]! | (registers[i + 1]! << 6) | (registers[i + 2]! << 12) | (registers[i + 3]! << 18);
    value[at++] = four;
    value[at++] = four >>> 8;
    value[at++] = four >>> 16;
  }
  return value;
}

function encodeSparse(registers: Registers): Bytes | undefined {
  const value = new Uint8Array(sparseBytesMax);
  let at = headerBytes;
  for (let index = 0; index < registerCount;) {
    const rank = registers[index]!;
    const first = index;
    const end = rank === 0 ? registerCount : Math.min(registerCount, first + 4);
    while (index < end && registers[index] === rank) index++;

    const more = index - first - 1;
    if (rank > 0) value[at++] = 0x80 | ((rank - 1) << 2) | more;
    else if (more < 0x40) value[at++] = more;
    else {
      value[at++] = 0x40 | (more >>> 8);
      value[at++] = more;
    }

    if (rank > sparseValueMax || at > sparseBytesMax) return undefined;
  }
  return value.slice(0, at);
}
