import { latin1FromBytes } from './latin1.ts';

/** Bytes as they are sent and stored. Treat them as readonly: they are shared and never changed. */
export type Bytes = Uint8Array;

export const emptyBytes: Bytes = new Uint8Array(0);

/**
 * An exact copy. Copy bytes that must outlive the turn, because a slice keeps the whole chunk that contains it in
 * memory.
 */
export function copyBytes(bytes: Bytes): Bytes {
  return new Uint8Array(bytes);
}

/** Arrays up to this length lie in the heap of the JavaScript engine. A view of one costs ten times as much as a copy. */
export const heapBytesMax = 64;

/** Like `copyBytes`, but bytes that fill nearly all of their buffer are returned as they are. */
export function retainBytes(bytes: Bytes): Bytes {
  const fillsBuffer = bytes.length > heapBytesMax && bytes.length >= 0.9 * bytes.buffer.byteLength;
  return fillsBuffer ? bytes : copyBytes(bytes);
}

/** The bytes from `at` (included) to `end` (excluded): a view, or a copy where that is cheaper. */
export function bytesIn(bytes: Bytes, at: number, end: number): Bytes {
  if (bytes.length > heapBytesMax) return bytes.subarray(at, end);

  const copy = new Uint8Array(end - at);
  for (let i = 0; i < copy.length; i++) copy[i] = bytes[at + i]!;
  return copy;
}

export function concatBytes(parts: readonly Bytes[]): Bytes {
  let length = 0;
  for (const part of parts) length += part.length;

  const whole = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }

  return whole;
}

export function bytesEqual(a: Bytes, b: Bytes): boolean {
  if (a.length !== b.length) return false;

  const start = a.length < wordwiseMin ? 0 : equalWordsEnd(a, b);
  for (let i = start; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** From this length on, two views cost less than they save. */
const wordwiseMin = 1024;

function equalWordsEnd(a: Bytes, b: Bytes): number {
  const one = new DataView(a.buffer, a.byteOffset, a.length);
  const other = new DataView(b.buffer, b.byteOffset, b.length);
  const last = a.length - 4;

  let at = 0;
  while (at <= last && one.getInt32(at, true) === other.getInt32(at, true)) at += 4;
  return at;
}

/** The UTF-8 bytes of a text. Lone surrogates become U+FFFD. */
export function bytesOfText(text: string): Bytes {
  const bytes = new Uint8Array(utf8Length(text));
  let at = 0;
  for (let i = 0; i < text.length; i++) {
    const point = codePointAt(text, i);
    if (point > 0xffff) i++;
    at = putCodePoint(bytes, at, point);
  }
  return bytes;
}

/** The length of the text in UTF-8, in bytes. */
export function utf8Length(text: string): number {
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    const point = codePointAt(text, i);
    if (point > 0xffff) i++;
    length += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
  }
  return length;
}

/** Decodes UTF-8. Malformed sequences become U+FFFD, one for each invalid byte. */
export function textOfBytes(bytes: Bytes): string {
  return textIn(bytes, 0, bytes.length);
}

/** Like `textOfBytes`, for the bytes from `at` (included) to `end` (excluded). */
export function textIn(bytes: Bytes, at: number, end: number): string {
  if (end - at <= asciiScanMax && areAscii(bytes, at, end)) return latin1FromBytes(bytes, at, end);
  const view = bytes.subarray(at, end);
  const text = platformDecoder.decode(view);
  // The platform has one U+FFFD for a whole malformed sequence. Peers of all versions must decode alike.
  return text.includes('\ufffd') ? decoded(view) : text;
}

/** It is deterministic, and Node and browsers both have it. But this package is compiled without the types of either. */
declare const TextDecoder: new (label: 'utf-8', options: { ignoreBOM: true }) => { decode(bytes: Bytes): string };
/** Twenty times as fast as `decoded`. */
const platformDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Builds the text in slices: one that grows by single characters needs many times its length in memory until it is
 * read.
 */
function decoded(bytes: Bytes): string {
  const slice = new Uint16Array(Math.min(bytes.length, sliceLength) + 1);
  let text = '';
  let length = 0;
  for (let i = 0; i < bytes.length;) {
    const lead = bytes[i]!;
    if (lead < 0x80) {
      slice[length++] = lead;
      i++;
    } else {
      const size = lead >= 0xf0 && lead < 0xf5 ? 4 : lead >= 0xe0 ? 3 : lead >= 0xc2 ? 2 : 0;
      const point = size === 0 || lead >= 0xf5 ? -1 : continuation(bytes, i, size);
      if (point > 0xffff) slice[length++] = 0xd7c0 + (point >> 10);
      slice[length++] = point < 0 ? 0xfffd : point > 0xffff ? 0xdc00 | (point & 0x3ff) : point;
      i += point < 0 ? 1 : size;
    }

    if (length < sliceLength && i < bytes.length) continue;

    text += String.fromCharCode.apply(undefined, slice.subarray(0, length) as unknown as number[]);
    length = 0;
  }

  return text;
}

/** Maximum number of characters that are converted at once, because an argument list has a limit. */
const sliceLength = 4096;

/** Texts up to this length are checked for non-ASCII characters. Most have none and are converted with one call. */
const asciiScanMax = 256;

function areAscii(bytes: Bytes, at: number, end: number): boolean {
  for (let i = at; i < end; i++) if (bytes[i]! >= 0x80) return false;
  return true;
}

function codePointAt(text: string, index: number): number {
  const point = text.codePointAt(index)!;
  return point >= 0xd800 && point <= 0xdfff ? 0xfffd : point;
}

/** Writes a code point as UTF-8 and returns the offset after it. */
function putCodePoint(bytes: Uint8Array, at: number, point: number): number {
  if (point < 0x80) {
    bytes[at] = point;
    return at + 1;
  }

  const size = point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
  let rest = point;
  for (let i = size - 1; i > 0; i--) {
    bytes[at + i] = 0x80 | (rest & 0x3f);
    rest >>= 6;
  }

  bytes[at] = (size === 2 ? 0xc0 : size === 3 ? 0xe0 : 0xf0) | rest;
  return at + size;
}

/** The code point of a sequence of `size` bytes, or -1 if it is truncated, overlong, a surrogate or out of range. */
function continuation(bytes: Bytes, start: number, size: number): number {
  let point = bytes[start]! & (0xff >> (size + 1));
  for (let i = 1; i < size; i++) {
    const byte = bytes[start + i];
    if (byte === undefined || (byte & 0xc0) !== 0x80) return -1;
    point = (point << 6) | (byte & 0x3f);
  }

  if (size === 3 && (point < 0x800 || (point >= 0xd800 && point <= 0xdfff))) return -1;
  if (size === 4 && (point < 0x10000 || point > 0x10ffff)) return -1;
  return point;
}
