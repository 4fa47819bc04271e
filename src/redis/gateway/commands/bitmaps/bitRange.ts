import type { Bytes } from '../../../../foundation/base/index.ts';

/** A range of BITCOUNT or BITPOS. Negative indexes count from the end. */
export interface BitRange {
  readonly start: number;
  readonly end: number;
  /** The bits that one index covers. */
  readonly unit: 1 | 8;
}

const onesOfByte = Uint8Array.from({ length: 256 }, (_, byte) => byte.toString(2).replaceAll('0', '').length);

/** Bit 0 is the highest bit of the first byte. Bits after the end are 0. */
export function bitAt(bytes: Bytes, position: number): number {
  return ((bytes[position >>> 3] ?? 0) >>> (7 - (position & 7))) & 1;
}

/** Returns the first bit of a range within a string, and the bit after its last one. */
export function bitsIn({ length }: Bytes, { start, end, unit }: BitRange): [number, number] {
  const count = (length * 8) / unit;
  const resolve = (index: number): number => Math.max(0, index < 0 ? count + index : index);
  return [resolve(start) * unit, Math.min(count, resolve(end) + 1) * unit];
}

/** Counts the set bits in [from, to). */
export function countOnes(bytes: Bytes, from: number, to: number): number {
  let ones = 0;
  while (from < to && from % 8 !== 0) ones += bitAt(bytes, from++);
  while (from < to && to % 8 !== 0) ones += bitAt(bytes, --to);
  if (from >= to) return ones;
  for (let at = from >>> 3, end = to >>> 3; at < end; at++) ones += onesOfByte[bytes[at]!]!;
  return ones;
}

/** Returns the first position of a bit in [from, to), or -1. */
export function findBit(bytes: Bytes, bit: number, from: number, to: number): number {
  const without = bit === 1 ? 0 : 0xff;
  for (let position = from; position < to;) {
    if (bytes[position >>> 3] === without) position = (position | 7) + 1;
    else if (bitAt(bytes, position) === bit) return position;
    else position++;
  }
  return -1;
}
