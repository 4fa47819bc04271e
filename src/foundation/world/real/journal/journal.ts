import { setTimeout as pause } from 'node:timers/promises';
import { assert, type Bytes } from '../../../base/index.ts';
import { type DiskReport, type JournalPosition, type Recovery, recordBytesMax } from '../../index.ts';
import { SyncTime } from '../disk/syncTime.ts';
import type { DiskFile, DiskFiles } from '../diskFiles.ts';
import { diskRetryMs, segmentBytes, sparesMax } from '../limits.ts';
import { endMarkBytes, recordHeaderBytes, writeRecord } from './journalFormat.ts';
import {
  type FoundJournal,
  findJournal,
  findSpares,
  nameOfSegment,
  nameOfSpare,
  newSpareName,
  type Segment,
} from './journalRecovery.ts';

const gatherBytesFirst = 256 * 1024;
/** A buffer that grew beyond this for a large record is not reused. */
const gatherBytesKept = 2 * segmentBytes;

/** The segment that is being written. */
interface OpenSegment {
  readonly file: DiskFile;
  readonly start: JournalPosition;
  readonly sizeBytes: number;
}

/** A file for the next segment, and its name until then. */
interface Spare {
  readonly name: string;
  readonly file: DiskFile;
}

/** A spare file that is being created or opened. */
interface ComingSpare {
  readonly name: string;
  readonly file: Promise<DiskFile>;
}

/**
 * Stores records in the order of their appends, in segment files, with group commit: records that are appended during a
 * sync form the next group, which is written and synced with one call. A group is no longer than a segment, so after a
 * long time with a full disk, space is needed for one group after the other and not for all at once.
 */
export class Journal {
  readonly syncTime = new SyncTime();
  readonly #files: DiskFiles;
  readonly #salt: number;
  readonly #report: (report: DiskReport) => void;
  readonly #segments: Segment[];
  #recovery: Recovery;
  #open: OpenSegment | undefined;
  #spare: ComingSpare | undefined;
  /** Names of segments that are no longer needed. Overwriting them is cheaper than filling new files with zeros. */
  readonly #used: string[];
  #end: JournalPosition;
  #durable: JournalPosition;
  #gather: Uint8Array = new Uint8Array(gatherBytesFirst);
  #gathered = 0;
  /** Complete groups that wait to be written, each followed by its end mark. */
  readonly #closed: Bytes[] = [];
  /** The buffer of the group that was written last. Two buffers are used in turn. */
  #idle: Uint8Array | undefined;
  #isWriting = false;
  #isFlushDue = false;
  #isFull = false;
  #hasFailed = false;

  private constructor(
    files: DiskFiles,
    salt: number,
    found: FoundJournal,
    used: string[],
    report: (report: DiskReport) => void,
  ) {
    this.#files = files;
    this.#used = used;
    this.#salt = salt;
    this.#report = report;
    this.#segments = [...found.segments];
    this.#recovery = found.recovery;
    this.#end = found.end;
    this.#durable = found.end;
  }

  /** Opens the journal and cuts off a torn end. Rejects with the platform's errors. */
  static async open(files: DiskFiles, salt: number, report: (report: DiskReport) => void): Promise<Journal> {
    const journal = new Journal(files, salt, await findJournal(files, salt), await findSpares(files), report);
    const last = journal.#segments.at(-1);
    if (last !== undefined) {
      const file = await files.open(nameOfSegment(last.start));
      journal.#open = { file, start: last.start, sizeBytes: last.sizeBytes };
    }
    return journal;
  }

  get end(): JournalPosition {
    return this.#end;
  }

  get waitingBytes(): number {
    return this.#end - this.#durable;
  }

  get sizeBytes(): number {
    return this.#end - (this.#segments[0]?.start ?? this.#end);
  }

  append(record: Bytes): JournalPosition {
    assert(record.length <= recordBytesMax, () => `a record of ${record.length} bytes is too long`);
    const bytes = recordHeaderBytes + record.length;
    if (this.#gathered > 0 && this.#gathered + bytes > segmentBytes) this.#closeGroup();

    const needed = this.#gathered + bytes + endMarkBytes;
    if (needed > this.#gather.length) this.#growTo(needed);

    const group = this.#end - this.#gathered;
    this.#gathered = writeRecord(this.#gather, this.#gathered, group, record, this.#salt);
    this.#end = group + this.#gathered;
    this.#flushSoon();
    return this.#end;
  }

  recover(): Recovery {
    const recovery = this.#recovery;
    this.#recovery = { records: [], damagedUpTo: 0 };
    return recovery;
  }

  /** Removes the segments that end at or before the position. */
  trim(upTo: JournalPosition): void {
    while (this.#segments.length > 1 && this.#segments[1]!.start <= upTo) {
      void this.#retire(this.#segments.shift()!);
    }
  }

  /**
   * Frees a segment. A full disk that copies data before it changes it has no space even for this, so it is retried,
   * without a report.
   */
  async #retire(segment: Segment): Promise<void> {
    for (let tries = 1; !this.#hasFailed; tries++) {
      try {
        return await this.#putAway(segment);
      } catch (thrown) {
        const error = thrown as NodeJS.ErrnoException;
        // The previous try renamed the file, and only the sync found no space.
        if (error.code === 'ENOENT' && tries > 1) return;
        if (!isPassing(error)) return this.#fail(error);
      }
      await pause(diskRetryMs);
    }
  }

  async #putAway({ start, sizeBytes }: Segment): Promise<void> {
    const name = nameOfSegment(start);
    if (sizeBytes !== segmentBytes || this.#used.length >= sparesMax) return this.#files.remove(name);
    await this.#files.rename(name, nameOfSpare(start));
    this.#used.push(nameOfSpare(start));
  }

  /** Writes the remaining records and closes the files. */
  async close(): Promise<void> {
    while (!this.#hasFailed && !this.#isFull && (this.#isWriting || this.#gathered > 0)) {
      await new Promise((resolve) => setImmediate(resolve));
    }
    this.#hasFailed = true;
    await this.#open?.file.close();
    // An error no longer matters: this spare is not needed.
    await (await this.#spare?.file.catch(() => undefined))?.close();
  }

  #growTo(needed: number): void {
    const bytes = new Uint8Array(Math.max(needed, Math.min(this.#gather.length * 2, segmentBytes + endMarkBytes)));
    bytes.set(this.#gather.subarray(0, this.#gathered));
    this.#gather = bytes;
  }

  #closeGroup(): void {
    this.#closed.push(this.#gather.subarray(0, this.#gathered + endMarkBytes).fill(0, this.#gathered));
    this.#gather = this.#idle ?? new Uint8Array(gatherBytesFirst);
    this.#idle = undefined;
    this.#gathered = 0;
  }

  /** Writes at the end of the turn, so that all its records are written together. */
  #flushSoon(): void {
    if (this.#isFlushDue || this.#isWriting) return;
    this.#isFlushDue = true;
    process.nextTick(() => {
      this.#isFlushDue = false;
      void this.#writeGroups();
    });
  }

  async #writeGroups(): Promise<void> {
    this.#isWriting = true;
    // A closed group is always followed by a record that did not fit into it.
    while (this.#gathered > 0 && !this.#hasFailed) {
      if (this.#closed.length === 0) this.#closeGroup();
      const group = this.#closed.shift()!;
      await this.#writeGroup(this.#durable, group);
      if (group.buffer.byteLength <= gatherBytesKept) this.#idle = new Uint8Array(group.buffer);
    }
    this.#isWriting = false;
  }

  /** Writes a group and its end mark. Retries until it succeeds or fails for good. */
  async #writeGroup(start: JournalPosition, group: Bytes): Promise<void> {
    const length = group.length - endMarkBytes;
    while (!this.#hasFailed) {
      try {
        const segment = await this.#segmentFor(start, length);
        const at = start - segment.start;
        await this.syncTime.measure(() => segment.file.write(group.subarray(0, segment.sizeBytes - at), at));
        break;
      } catch (error) {
        await this.#wait(error as NodeJS.ErrnoException);
      }
    }

    if (this.#hasFailed) return;

    if (this.#isFull) this.#report({ kind: 'resumed' });
    this.#isFull = false;
    this.#durable = start + length;
    this.#report({ kind: 'durable', upTo: this.#durable });
  }

  /**
   * Waits if the disk is full or too many files are open. Any other error ends the journal, above all a failed sync,
   * because then it is unknown what the disk contains.
   */
  async #wait(error: NodeJS.ErrnoException): Promise<void> {
    if (!isPassing(error)) {
      this.#fail(error);
      return;
    }
    if (!this.#isFull) this.#report({ kind: 'full', reason: error.message });
    this.#isFull = true;
    await pause(diskRetryMs);
  }

  #fail(error: Error): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#report({ kind: 'failed', reason: error.message });
  }

  /** The segment for a group: the open one, or a new one if the group does not fit. */
  async #segmentFor(start: JournalPosition, length: number): Promise<OpenSegment> {
    const open = this.#open;
    if (open !== undefined && start - open.start + length <= open.sizeBytes) {
      if (start - open.start > open.sizeBytes / 2) this.#prepareSpare();
      return open;
    }

    const sizeBytes = Math.max(segmentBytes, length);
    const spare = await (sizeBytes === segmentBytes ? this.#takeSpare() : this.#makeLarge(sizeBytes));
    await this.#nameSegment(spare, start);

    const { file } = spare;
    await open?.file.close();
    this.#segments.push({ start, sizeBytes });
    this.#open = { file, start, sizeBytes };
    return this.#open;
  }

  #prepareSpare(): void {
    if (this.#spare !== undefined) return;
    const used = this.#used.pop();
    const file = used === undefined ? this.#files.create(newSpareName, segmentBytes) : this.#files.open(used);
    this.#spare = { name: used ?? newSpareName, file };
    // `#takeSpare` handles the error. This only prevents an unhandled rejection.
    file.catch(() => undefined);
  }

  /**
   * Returns the prepared file. If there is none: a segment that is no longer needed, which works on a full disk too, or
   * else a new file.
   */
  async #takeSpare(): Promise<Spare> {
    this.#prepareSpare();
    const { name, file } = this.#spare!;
    this.#spare = undefined;
    try {
      return { name, file: await file };
    } catch (error) {
      if (name !== newSpareName) this.#used.push(name);
      // There was no space for a new file, but an old segment may be available by now.
      else if (isPassing(error as NodeJS.ErrnoException) && this.#used.length > 0) return this.#takeSpare();
      throw error;
    }
  }

  /**
   * Creates a segment for a record that is longer than a usual segment. It uses the name of a new spare, so a prepared
   * one is dropped.
   */
  async #makeLarge(sizeBytes: number): Promise<Spare> {
    const spare = this.#spare;
    this.#spare = undefined;
    if (spare !== undefined && spare.name !== newSpareName) this.#used.push(spare.name);
    await (await spare?.file)?.close();
    return { name: newSpareName, file: await this.#files.create(newSpareName, sizeBytes) };
  }

  async #nameSegment({ name, file }: Spare, start: JournalPosition): Promise<void> {
    try {
      await this.#files.rename(name, nameOfSegment(start));
    } catch (error) {
      await file.close();
      // Perhaps the file was renamed and only the sync found no space. Then the next try replaces it.
      if (name !== newSpareName && (await this.#files.list()).includes(name)) this.#used.push(name);
      throw error;
    }
  }
}

/**
 * Whether an error is temporary: no space on the disk, or too many open files. Both are reported before anything is
 * written.
 */
function isPassing({ code }: NodeJS.ErrnoException): boolean {
  return code === 'ENOSPC' || code === 'EDQUOT' || code === 'EMFILE' || code === 'ENFILE';
}
