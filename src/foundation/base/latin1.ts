import type { Bytes } from './bytes.ts';
import { canCompile } from './canCompile.ts';

/**
 * Up to this length, strings are built from whole strides. This is faster than a view, which would have to be created.
 */
const shortMax = 64;
const stride = 32;
/** Longer ones are converted in slices, because an argument list has a limit. */
const sliceLength = 4096;

/** Makes a string from the bytes at an offset. */
type Maker = (bytes: Bytes, at: number) => string;

/**
 * One function for each length, so that a short string is built with one call. A string that is concatenated from parts
 * is flattened as soon as it is compared or looked up in a map.
 */
const makers = Array.from({ length: stride + 1 }, (_, length) => makerOf(length));

function makerOf(length: number): Maker {
  if (!canCompile) return (bytes, at) => bySlices(bytes, at, at + length);
  const characters = Array.from({ length }, (_, i) => `b[at + ${i}]`);
  return new Function('b', 'at', `return String.fromCharCode(${characters.join(', ')});`) as Maker;
}

/** A string with one character for each byte from `at` (included) to `end` (excluded). */
export function latin1FromBytes(bytes: Bytes, at: number, end: number): string {
  const length = end - at;
  if (length <= stride) return makers[length]!(bytes, at);
  return length <= shortMax ? byStrides(bytes, at, end) : bySlices(bytes, at, end);
}

function byStrides(bytes: Bytes, from: number, end: number): string {
  return makers[stride]!(bytes, from) + makers[end - from - stride]!(bytes, from + stride);
}

function bySlices(bytes: Bytes, from: number, end: number): string {
  let characters = '';
  for (let at = from; at < end; at += sliceLength) {
    const slice = bytes.subarray(at, Math.min(end, at + sliceLength));
    characters += String.fromCharCode.apply(undefined, slice as unknown as number[]);
  }
  return characters;
}
