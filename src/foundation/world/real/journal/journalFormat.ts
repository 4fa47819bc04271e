import { crc32 } from 'node:zlib';
import type { Bytes } from '../../../base/index.ts';
import { type JournalPosition, recordBytesMax } from '../../index.ts';

/**
 * The header of a record on the disk: length (u32), CRC-32 of everything after it (u32), start of its group (f64); then
 * the record's bytes. The checksum starts with the length and a salt of the disk, so that no stored value can look like
 * a record.
 *
 * A group is written with one sync, and the next group only after it. So an invalid record that is followed by a valid
 * one of a later group had been synced: it is damaged. Otherwise it is a torn end.
 */
export const recordHeaderBytes = 16;

/**
 * Zeros after each group, as far as its segment reaches: the journal ends here. Bytes after them may be left from an
 * earlier journal in the same file.
 */
export const endMarkBytes = 16;

export interface FoundRecord {
  readonly start: JournalPosition;
  readonly end: JournalPosition;
  readonly group: JournalPosition;
  readonly bytes: Bytes;
}

/** The content of a segment: its valid records, and whether anything else follows the last of them. */
export interface FoundSegment {
  readonly records: readonly FoundRecord[];
  readonly hasGarbage: boolean;
}

/** Writes a record and returns the offset after it. */
export function writeRecord(
  target: Uint8Array,
  at: number,
  group: JournalPosition,
  record: Bytes,
  salt: number,
): number {
  const view = new DataView(target.buffer, target.byteOffset);
  const end = at + recordHeaderBytes + record.length;
  view.setUint32(at, record.length, true);
  view.setFloat64(at + 8, group, true);
  target.set(record, at + recordHeaderBytes);
  view.setUint32(at + 4, crc32(target.subarray(at + 8, end), (record.length ^ salt) >>> 0), true);
  return end;
}

/**
 * Reads all valid records of a segment that begins at `start`, including those after invalid bytes. Records left from
 * an earlier use of the file do not count.
 */
export function scanSegment(segment: Bytes, start: JournalPosition, salt: number): FoundSegment {
  const view = new DataView(segment.buffer, segment.byteOffset, segment.length);
  const records: FoundRecord[] = [];
  let at = 0;
  let garbageFrom: number | undefined;

  while (at < segment.length) {
    const record = readRecord(segment, view, at, start, salt);
    if (record !== undefined && record.group < start) {
      garbageFrom ??= at;
      at = record.end - start;
      continue;
    }

    if (record !== undefined) {
      records.push(record);
      at = record.end - start;
      garbageFrom = undefined;
      continue;
    }

    garbageFrom ??= at;
    const next = nextNonZero(segment, at + 1);
    // A header may begin with zeros, like that of an empty record. So the search continues a few bytes before the next
    // non-zero byte.
    at = Math.max(at + 1, next - 7);
    if (next === segment.length) break;
  }

  if (garbageFrom === undefined) return { records, hasGarbage: false };

  const mark = segment.subarray(garbageFrom, garbageFrom + endMarkBytes);
  return { records, hasGarbage: nextNonZero(mark, 0) < mark.length };
}

function readRecord(
  segment: Bytes,
  view: DataView,
  at: number,
  start: JournalPosition,
  salt: number,
): FoundRecord | undefined {
  if (at + recordHeaderBytes > segment.length) return undefined;

  const length = view.getUint32(at, true);
  const end = at + recordHeaderBytes + length;
  if (length > recordBytesMax || end > segment.length) return undefined;

  const group = view.getFloat64(at + 8, true);
  if (!(Number.isInteger(group) && group >= 0 && group <= start + at)) return undefined;
  if (crc32(segment.subarray(at + 8, end), (length ^ salt) >>> 0) !== view.getUint32(at + 4, true)) return undefined;
  return { start: start + at, end: start + end, group, bytes: segment.slice(at + recordHeaderBytes, end) };
}

function nextNonZero(bytes: Bytes, from: number): number {
  for (let at = from; at < bytes.length; at++) if (bytes[at] !== 0) return at;
  return bytes.length;
}
