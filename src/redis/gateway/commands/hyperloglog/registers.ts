import type { Bytes } from '../../../../foundation/base/index.ts';
import { murmurHash } from './murmurHash.ts';

const indexBits = 14;
/** The bits of a hash that are left for the rank. */
const rankBits = 64 - indexBits;
export const registerCount = 2 ** indexBits;

/** One byte for each register: the highest rank of the elements that were hashed to it. */
export type Registers = Uint8Array;

/** Adds an element, and returns whether a register changed. Its rank is 1 plus the trailing zeros of its hash. */
export function addElement(registers: Registers, element: Bytes): boolean {
  const { high, low } = murmurHash(element);
  const index = low & (registerCount - 1);
  const rest = low >>> indexBits;
  const rank = 1 + (rest !== 0 ? trailingZeros(rest) : 32 - indexBits + trailingZeros(high));
  if (rank <= registers[index]!) return false;

  registers[index] = rank;
  return true;
}

function trailingZeros(word: number): number {
  return word === 0 ? 32 : 31 - Math.clz32(word & -word);
}

/** The number of distinct elements, by the improved estimator of Otmar Ertl (arXiv:1702.01284), which Redis uses. */
export function estimate(registers: Registers): number {
  const histogram = new Uint32Array(64);
  for (let i = 0; i < registerCount; i++) histogram[registers[i]!]!++;
  let sum = registerCount * tau(1 - histogram[rankBits + 1]! / registerCount);
  for (let rank = rankBits; rank >= 1; rank--) sum = (sum + histogram[rank]!) / 2;
  sum += registerCount * sigma(histogram[0]! / registerCount);
  return Math.round(((0.5 / Math.LN2) * registerCount * registerCount) / sum);
}

/** The correction for the share of registers that are empty. */
function sigma(share: number): number {
  if (share === 1) return Infinity;
  for (let sum = share, power = share * share, weight = 1; ; power *= power, weight *= 2) {
    const next = sum + power * weight;
    if (next === sum) return sum;
    sum = next;
  }
}

/** The correction for the share of registers that are not saturated. */
function tau(share: number): number {
  if (share === 0 || share === 1) return 0;
  for (let sum = 1 - share, root = Math.sqrt(share), weight = 0.5; ; root = Math.sqrt(root), weight /= 2) {
    const next = sum - (1 - root) ** 2 * weight;
    if (next === sum) return sum / 3;
    sum = next;
  }
}
