import type { Bytes } from './bytes.ts';

const blockBytes = 64;
const rounds = 64;
const primes = firstPrimes(rounds);
const initialState = Int32Array.from(primes.slice(0, 8), (prime) => fractionBits(Math.sqrt(prime)));
const roundConstants = Int32Array.from(primes, (prime) => fractionBits(Math.cbrt(prime)));
const schedule = new Int32Array(rounds);
const lastBlocks = new Uint8Array(2 * blockBytes);
const lastBlocksView = new DataView(lastBlocks.buffer);

/** The SHA-256 digest (FIPS 180-4), for packages that must run without Node.js. */
export function sha256(bytes: Bytes): Bytes {
  const state = initialState.slice();
  const restBytes = bytes.length % blockBytes;
  const wholeBytes = bytes.length - restBytes;
  for (let at = 0; at < wholeBytes; at += blockBytes) compress(state, bytes, at);

  // The padding is one set bit, zeros, and the length in bits as eight bytes.
  const end = restBytes + 9 <= blockBytes ? blockBytes : 2 * blockBytes;
  lastBlocks.fill(0);
  lastBlocks.set(bytes.subarray(wholeBytes));
  lastBlocks[restBytes] = 0x80;
  lastBlocksView.setBigUint64(end - 8, BigInt(8 * bytes.length));
  for (let at = 0; at < end; at += blockBytes) compress(state, lastBlocks, at);

  const digest = new Uint8Array(4 * state.length);
  for (let i = 0; i < digest.length; i++) digest[i] = state[i >> 2]! >>> (24 - 8 * (i & 3));
  return digest;
}

function compress(state: Int32Array, bytes: Bytes, at: number): void {
  fillSchedule(bytes, at);
  let a = state[0]!;
  let b = state[1]!;
  let c = state[2]!;
  let d = state[3]!;
  let e = state[4]!;
  let f = state[5]!;
  let g = state[6]!;
  let h = state[7]!;

  for (let i = 0; i < rounds; i++) {
    const choice = (e & f) ^ (~e & g);
    const majority = (a & b) ^ (a & c) ^ (b & c);
    const sum = (h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + choice + roundConstants[i]! + schedule[i]!) | 0;

    h = g;
    g = f;
    f = e;
    e = (d + sum) | 0;
    d = c;
    c = b;
    b = a;
    a = (sum + (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + majority) | 0;
  }

  state[0]! += a;
  state[1]! += b;
  state[2]! += c;
  state[3]! += d;
  state[4]! += e;
  state[5]! += f;
  state[6]! += g;
  state[7]! += h;
}

function fillSchedule(bytes: Bytes, from: number): void {
  for (let i = 0; i < 16; i++) {
    const at = from + 4 * i;
    schedule[i] = (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
  }

  for (let i = 16; i < rounds; i++) {
    const early = schedule[i - 15]!;
    const late = schedule[i - 2]!;
    const mixedEarly = rotate(early, 7) ^ rotate(early, 18) ^ (early >>> 3);
    const mixedLate = rotate(late, 17) ^ rotate(late, 19) ^ (late >>> 10);
    schedule[i] = schedule[i - 16]! + mixedEarly + schedule[i - 7]! + mixedLate;
  }
}

function rotate(word: number, bits: number): number {
  return (word >>> bits) | (word << (32 - bits));
}

/** The first 32 bits after the point. */
function fractionBits(root: number): number {
  return Math.floor((root % 1) * 2 ** 32);
}

function firstPrimes(count: number): number[] {
  const found: number[] = [];
  for (let n = 2; found.length < count; n++) if (found.every((prime) => n % prime !== 0)) found.push(n);
  return found;
}
