import type { Bytes } from '../../foundation/base/index.ts';

/** The same for all copies of a volume. */
export interface Geometry {
  /** The unit that a power loss keeps or loses as a whole. */
  readonly sectorBytes: number;
  /** The unit that a repair compares, sends and saves. */
  readonly extentBytes: number;
  /** The unit that has a stamp: a multiple of `extentBytes`. */
  readonly regionBytes: number;
}

/** In bytes. */
export interface Range {
  readonly offset: number;
  readonly length: number;
}

/** A write. Without `bytes` it is a discard, after which the range reads as zeros. */
export interface Change extends Range {
  readonly bytes?: Bytes | undefined;
}

export function rangeOf(unit: number, unitBytes: number): Range {
  return { offset: unit * unitBytes, length: unitBytes };
}

/** Returns the numbers of the extents or regions that a range touches. */
export function unitsOf({ offset, length }: Range, unitBytes: number): readonly number[] {
  const first = Math.floor(offset / unitBytes);
  const end = Math.ceil((offset + length) / unitBytes);

  return Array.from({ length: end - first }, (_, i) => first + i);
}

/** Returns the part of a change within a range that it touches. */
export function partOf(change: Change, range: Range): Change {
  const offset = Math.max(change.offset, range.offset);
  const end = Math.min(change.offset + change.length, range.offset + range.length);

  return { offset, length: end - offset, bytes: change.bytes?.subarray(offset - change.offset, end - change.offset) };
}

/** Returns views of the extents in the bytes of a region. */
export function extentsIn(region: Bytes, { extentBytes }: Geometry): readonly Bytes[] {
  return Array.from({ length: region.length / extentBytes }, (_, i) =>
    region.subarray(i * extentBytes, (i + 1) * extentBytes),
  );
}

export function overlaps(a: Range, b: Range): boolean {
  return a.offset < b.offset + b.length && b.offset < a.offset + a.length;
}

/** Applies to the bytes at `start` whatever part of a change lies within them. */
export function applyTo(target: Bytes, start: number, change: Change): void {
  const range = { offset: start, length: target.length };
  if (!overlaps(change, range)) return;

  const { offset, length, bytes } = partOf(change, range);
  if (bytes === undefined) target.fill(0, offset - start, offset - start + length);
  else target.set(bytes, offset - start);
}
