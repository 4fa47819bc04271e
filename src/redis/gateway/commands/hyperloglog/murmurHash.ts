import type { Bytes } from '../../../../foundation/base/index.ts';

const factorHigh = 0xc6a4a793;
const factorLow = 0x5bd1e995;
const seed = 0xadc83b19;

/** A 64-bit integer as two halves, because a bigint would be many times slower. */
class Word {
  high = 0;
  low = 0;

  xor(high: number, low: number): this {
    this.high ^= high;
    this.low ^= low;
    return this;
  }

  /** Combines up to eight bytes, the lowest first. */
  xorBytes(bytes: Bytes, at: number, count: number): this {
    for (let i = 0; i < count; i++) {
      if (i < 4) this.low ^= bytes[at + i]! << (8 * i);
      else this.high ^= bytes[at + i]! << (8 * (i - 4));
    }
    return this;
  }

  multiply(): this {
    const low = this.low >>> 0;
    // Both products are below 2^48, so they are exact.
    const carry = Math.floor(((low >>> 16) * factorLow + Math.floor(((low & 0xffff) * factorLow) / 2 ** 16)) / 2 ** 16);
    this.high = (carry + Math.imul(this.high, factorLow) + Math.imul(low, factorHigh)) | 0;
    this.low = Math.imul(low, factorLow);
    return this;
  }

  /** Combines the word with itself shifted right by 47 bits. */
  fold(): this {
    return this.xor(0, this.high >>> 15);
  }
}

/** MurmurHash64A with the seed of Redis' HyperLogLog. The halves are signed. */
export function murmurHash(bytes: Bytes): { readonly high: number; readonly low: number } {
  const hash = new Word().xor(0, bytes.length).multiply().xor(0, seed);
  let at = 0;
  for (; at + 8 <= bytes.length; at += 8) {
    const { high, low } = new Word().xorBytes(bytes, at, 8).multiply().fold().multiply();
    hash.xor(high, low).multiply();
  }

  if (at < bytes.length) hash.xorBytes(bytes, at, bytes.length - at).multiply();
  return hash.fold().multiply().fold();
}
