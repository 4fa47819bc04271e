import { fullRange, type Random, type Range } from '../../base/index.ts';
import type { JournalPosition, JournalRecord, Measured, Recovery } from '../index.ts';
import { SimulatedEngine } from './engine.ts';
import { journalPieceBytes } from './limits.ts';

interface DiskRecord extends JournalRecord {
  isBad: boolean;
}

/** Mean duration of a sync. Each varies by half in both directions. */
export const syncMs = 0.3;

/** Size of a record's header: length, checksum and start of its group. */
export const recordOverheadBytes = 16;

/** The disk of a host. It survives crashes, keeps what was synced, and can be made to fail in several ways. */
export class SimulatedDisk {
  readonly #random: Random;
  #records: DiskRecord[] = [];
  #end: JournalPosition = 0;
  #incarnation: string;
  #format = 1;
  #engine = new SimulatedEngine();
  /** The disk is full: appends and commits wait. */
  isFull = false;
  /** The disk is full but for the space that is reserved for deletes. */
  isOnReserve = false;
  /** The next sync fails, which ends the run of the peer. */
  doSyncsFail = false;
  /** Number of crashes during a write. Only a part of it, or nothing, is on the disk. */
  tornWrites = 0;
  /** Factor by which the disk is slower than normal. */
  slowness = 1;
  /** The size of the disk, and what other programs use of it. */
  capacityBytes = 2 ** 40;
  foreignBytes = 0;

  constructor(random: Random) {
    this.#random = random;
    this.#incarnation = random.hex(16);
  }

  get incarnation(): string {
    return this.#incarnation;
  }

  /** The format with which the disk is marked: see `Identity.raiseFormat`. */
  get format(): number {
    return this.#format;
  }

  raiseFormat(format: number): void {
    this.#format = Math.max(this.#format, format);
  }

  get engine(): SimulatedEngine {
    return this.#engine;
  }

  get end(): JournalPosition {
    return this.#end;
  }

  get journalBytes(): number {
    return this.#records.reduce((sum, { bytes }) => sum + bytes.length + recordOverheadBytes, 0);
  }

  /** Returns the figures of this disk for a meter. */
  measured(): Pick<Measured, 'diskBytes' | 'diskUsedBytes' | 'syncMs'> {
    const diskUsedBytes = this.foreignBytes + this.journalBytes + this.#engine.sizeBytes;
    return { diskBytes: this.capacityBytes, diskUsedBytes, syncMs: this.slowness * syncMs };
  }

  /** The valid records, and the end of the last damaged one. */
  read(): Recovery {
    const lastBad = this.#records.findLast(({ isBad }) => isBad);
    return { records: this.#records.filter(({ isBad }) => !isBad), damagedUpTo: lastBad?.position ?? 0 };
  }

  /** Stores records that were synced. */
  keep(records: readonly JournalRecord[]): void {
    for (const { position, bytes } of records) {
      this.#records.push({ position, bytes, isBad: false });
      this.#end = position;
    }
  }

  /** Frees the space of whole segments whose records all end at or before the position. */
  trim(upTo: JournalPosition): void {
    const border = Math.floor(Math.min(upTo, this.#end) / journalPieceBytes) * journalPieceBytes;
    const first = this.#records.findIndex(({ position }) => position > border);
    this.#records.splice(0, first < 0 ? this.#records.length : first);
  }

  /** Flips a bit in one of the latest records, but not in the very last one. Returns false if there is none. */
  corruptRecord(latest = Number.POSITIVE_INFINITY): boolean {
    const candidates = this.#records
      .slice(0, -1)
      .filter(({ isBad }) => !isBad)
      .slice(-latest);
    if (candidates.length === 0) return false;
    this.#random.pick(candidates).isBad = true;
    return true;
  }

  /** Flips a bit in a row of the range. Returns false if the range is empty. */
  damageRow(range: Range = fullRange): boolean {
    const keys = this.#engine.keys(range);
    if (keys.length === 0) return false;
    this.#engine.damage(this.#random.pick(keys));
    return true;
  }

  /** Replaces the disk by a new, empty one. */
  wipe(): void {
    this.#records = [];
    this.#end = 0;
    this.#engine = new SimulatedEngine();
    this.#incarnation = this.#random.hex(16);
    this.#format = 1;
  }

  /** Ends lasting faults: the disk has space, syncs work, and its speed is normal. Damaged data stays damaged. */
  heal(): void {
    this.isFull = false;
    this.isOnReserve = false;
    this.doSyncsFail = false;
    this.slowness = 1;
  }
}
