import { type Bytes, type Key, keyOfBytes } from '../../foundation/base/index.ts';

export const scoreLength = 8;
const eight = new Uint8Array(scoreLength);
const view = new DataView(eight.buffer);

/**
 * A score as eight bytes that sort like the scores, from -inf to +inf: the sign bit of the double is flipped, and for
 * negative numbers all other bits too. -0 is stored as 0, so each score has one encoding.
 */
export function bytesOfScore(score: number): Bytes {
  fill(score);
  return eight.slice();
}

/** The same as part of a row key. */
export function spelledScore(score: number): Key {
  fill(score);
  return keyOfBytes(eight);
}

/** Undefined if the bytes are not a score. */
export function scoreOf(bytes: Bytes): number | undefined {
  if (bytes.length !== scoreLength) return undefined;
  for (let i = 0; i < scoreLength; i++) eight[i] = bytes[i]!;
  return read();
}

/** The score at the start of a row key, or undefined if there is none. */
export function scoreBefore(row: Key): number | undefined {
  if (row.length < scoreLength) return undefined;
  for (let i = 0; i < scoreLength; i++) eight[i] = row.charCodeAt(i);
  return read();
}

/** The part of a row key after its score. */
export function behindScore(row: Key): Key {
  return row.slice(scoreLength);
}

function read(): number | undefined {
  if (eight[0]! >= 0x80) eight[0]! &= 0x7f;
  else for (let i = 0; i < scoreLength; i++) eight[i]! ^= 0xff;
  const score = view.getFloat64(0);
  return Number.isNaN(score) ? undefined : score;
}

function fill(score: number): void {
  view.setFloat64(0, score === 0 ? 0 : score);
  if (eight[0]! < 0x80) eight[0]! |= 0x80;
  else for (let i = 0; i < scoreLength; i++) eight[i]! ^= 0xff;
}
