import type { Bytes } from './bytes.ts';
import { latin1FromBytes } from './latin1.ts';

/**
 * A key is a string of bytes, stored as a JavaScript string with one character (0 to 255) for each byte. Such strings
 * have the order of their bytes, and JavaScript engines compare, hash and intern them much faster than byte arrays.
 */
export type Key = string;

/**
 * A contiguous range of keys: `from` included, `to` excluded. `to` is undefined for the end of the key space. Ranges do
 * not wrap. (In Chord#, a peer is responsible for (a, b], which is `{ from: keyAfter(a), to: keyAfter(b) }`.)
 */
export interface Range {
  readonly from: Key;
  readonly to: Key | undefined;
}

export const lowestKey: Key = '';
export const fullRange: Range = { from: lowestKey, to: undefined };
/** The longest border of a cell, and the longest key of a user that may have any bytes. */
export const userKeyBytesMax = 1024;
/**
 * The keys from here on are reserved for the system's own records. They sort above all keys of
 * users. They have a cell of their own.
 */
export const reservedFrom: Key = `${'\xff'.repeat(userKeyBytesMax)}\0`;

/** The end of a cell's range as users see it: the end of their keys is the end of the key space. */
export function userEnd(to: Key | undefined): Key | undefined {
  return to !== undefined && to >= reservedFrom ? undefined : to;
}

export function keyOfBytes(bytes: Bytes): Key {
  return latin1FromBytes(bytes, 0, bytes.length);
}

/** The key in the bytes from `at` (included) to `end` (excluded). */
export function keyIn(bytes: Bytes, at: number, end: number): Key {
  return latin1FromBytes(bytes, at, end);
}

export function bytesOfKey(key: Key): Bytes {
  const bytes = new Uint8Array(key.length);
  for (let i = 0; i < key.length; i++) bytes[i] = key.charCodeAt(i);
  return bytes;
}

/** Negative, zero or positive if `a` sorts before, equal to or after `b`. */
export function compareKeys(a: Key, b: Key): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The lowest key above `key`: no key lies between the two. */
export function keyAfter(key: Key): Key {
  return `${key}\0`;
}

export function contains(range: Range, key: Key): boolean {
  return key >= range.from && (range.to === undefined || key < range.to);
}

/** The range of all keys that begin with `prefix`. */
export function prefixRange(prefix: Key): Range {
  let end = prefix.length;
  while (end > 0 && prefix.charCodeAt(end - 1) === 0xff) end--;
  if (end === 0) return { from: prefix, to: undefined };
  return { from: prefix, to: prefix.slice(0, end - 1) + String.fromCharCode(prefix.charCodeAt(end - 1) + 1) };
}

/** The smallest range that contains both. */
export function enclosingRange(a: Range, b: Range): Range {
  const from = a.from < b.from ? a.from : b.from;
  if (a.to === undefined || b.to === undefined) return { from, to: undefined };
  return { from, to: a.to > b.to ? a.to : b.to };
}

/** The keys that are in both ranges; undefined if there are none. */
export function intersection(a: Range, b: Range): Range | undefined {
  const from = a.from > b.from ? a.from : b.from;
  const to = a.to === undefined ? b.to : b.to === undefined ? a.to : a.to < b.to ? a.to : b.to;
  return to !== undefined && from >= to ? undefined : { from, to };
}
