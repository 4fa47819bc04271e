import type { JournalPosition, JournalRecord, Recovery } from '../../index.ts';
import type { DiskFiles } from '../diskFiles.ts';
import { type FoundRecord, scanSegment } from './journalFormat.ts';

export interface Segment {
  readonly start: JournalPosition;
  readonly sizeBytes: number;
}

/** The content of a journal, ready for appends. */
export interface FoundJournal {
  readonly segments: readonly Segment[];
  readonly end: JournalPosition;
  readonly recovery: Recovery;
}

/** The name of a segment that was created in advance. It is renamed when it is used. */
export const newSpareName = 'spare';
const usedSpare = /^spare-\d+$/;
const suffix = '.journal';

/** The name of a segment that is no longer needed and may be overwritten. */
export function nameOfSpare(start: JournalPosition): string {
  return `spare-${start}`;
}

export async function findSpares(files: DiskFiles): Promise<string[]> {
  return (await files.list()).filter((name) => usedSpare.test(name));
}

export function nameOfSegment(start: JournalPosition): string {
  return `${String(start).padStart(16, '0')}${suffix}`;
}

/** Joins the records of the segments in order, and distinguishes damage from a torn end. */
class Joiner {
  readonly records: JournalRecord[] = [];
  /** Where the next record should begin. */
  next: JournalPosition;
  /** Start of invalid bytes that may turn out to be the torn end. */
  #gap: JournalPosition | undefined;
  /** End of the last damage: the start of the valid record after it. */
  damagedUpTo: JournalPosition = 0;

  constructor(start: JournalPosition) {
    this.next = start;
  }

  get isTorn(): boolean {
    return this.#gap !== undefined;
  }

  /** Where the next record is appended: after the last valid record, or at the start of the torn end. */
  get end(): JournalPosition {
    return this.#gap ?? this.next;
  }

  add({ start, end, group, bytes }: FoundRecord): void {
    if (start > this.next) this.#gap ??= this.next;
    if (this.#gap !== undefined) {
      // It belongs to the same group as the invalid bytes, so it was never synced either and is dropped with them.
      if (group <= this.#gap) return;
      this.damagedUpTo = start;
      this.#gap = undefined;
    }
    this.records.push({ position: end, bytes });
    this.next = end;
  }

  /** There are bytes here that are not a record. */
  meetGarbage(): void {
    this.#gap ??= this.next;
  }
}

/** The content of a journal's files, which are not changed. */
export interface ReadJournal extends FoundJournal {
  /** True if an incomplete write follows `end`. */
  readonly isTorn: boolean;
}

/** Reads all segments and overwrites a torn end with zeros, so that it is never read as records later. */
export async function findJournal(files: DiskFiles, salt: number): Promise<FoundJournal> {
  const { segments, end, recovery, isTorn } = await readJournal(files, salt);
  return { segments: isTorn ? await cutAt(files, segments, end) : segments, end, recovery };
}

/** Reads all segments and changes nothing. */
export async function readJournal(files: Pick<DiskFiles, 'list' | 'read'>, salt: number): Promise<ReadJournal> {
  const names = (await files.list()).filter((name) => name.endsWith(suffix)).sort();
  const segments: Segment[] = [];
  let joiner: Joiner | undefined;
  for (const name of names) {
    const start = Number.parseInt(name, 10);
    const bytes = await files.read(name);
    segments.push({ start, sizeBytes: bytes.length });
    joiner ??= new Joiner(start);

    const { records, hasGarbage } = scanSegment(bytes, start, salt);
    for (const record of records) joiner.add(record);
    if (hasGarbage) joiner.meetGarbage();
  }

  if (joiner === undefined) return { segments, end: 0, recovery: { records: [], damagedUpTo: 0 }, isTorn: false };

  const { end, isTorn, records, damagedUpTo } = joiner;
  return { segments, end, recovery: { records, damagedUpTo }, isTorn };
}

async function cutAt(files: DiskFiles, segments: readonly Segment[], end: JournalPosition): Promise<Segment[]> {
  const kept: Segment[] = [];
  for (const segment of segments) {
    if (segment.start >= end && kept.length > 0) {
      await files.remove(nameOfSegment(segment.start));
      continue;
    }

    kept.push(segment);
    const from = Math.max(0, end - segment.start);
    if (from >= segment.sizeBytes) continue;

    const file = await files.open(nameOfSegment(segment.start));
    await file.write(new Uint8Array(segment.sizeBytes - from), from);
    await file.close();
  }
  return kept;
}
