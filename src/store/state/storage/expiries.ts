import { emptyBytes, fullRange, type Key } from '../../../foundation/base/index.ts';
import { expiryEntry, timeLength, timeOf } from '../../command/index.ts';
import type { CellRow } from './cellRow.ts';
import type { RowReader } from './rowSlots.ts';
import { type RowCodec, Table } from './table.ts';

/** An entry has no value. Its key contains everything. */
const presenceCodec: RowCodec<true> = { encode: () => emptyBytes, decode: () => true, lengthOf: () => 0 };

/** The keys of a cell that expire, ordered by time. */
export class Expiries {
  readonly #entries: Table<true>;
  /** The earliest expiry: undefined if there is none, 'unknown' until it is needed. */
  #earliest: number | undefined | 'unknown' = 'unknown';
  /** Number of entries added since the last purge. */
  added = 0;

  constructor(storage: RowReader, prefix: Key, onDamage: () => void) {
    this.#entries = new Table({ storage, prefix, range: fullRange, codec: presenceCodec, onDamage });
  }

  get pendingBytes(): number {
    return this.#entries.pendingBytes;
  }

  /** When the first key expires. */
  get earliestMs(): number | undefined {
    if (this.#earliest === 'unknown') {
      const [first] = this.#entries.entries(fullRange);
      this.#earliest = first && timeOf(first[0]);
    }
    return this.#earliest;
  }

  /** Up to `keysMax` keys that expire by `timeMs`, the earliest first. */
  due(timeMs: number, keysMax: number): Key[] {
    const due: Key[] = [];
    const { earliestMs } = this;
    if (earliestMs === undefined || earliestMs > timeMs) return due;

    for (const [entry] of this.#entries.entries(fullRange)) {
      if (due.length === keysMax || timeOf(entry) > timeMs) break;
      due.push(entry.slice(timeLength));
    }

    return due;
  }

  add(timeMs: number, key: Key): void {
    this.added++;
    this.#entries.set(expiryEntry(timeMs, key), true, true);
    if (this.#earliest === undefined || (this.#earliest !== 'unknown' && timeMs < this.#earliest)) {
      this.#earliest = timeMs;
    }
  }

  remove(timeMs: number, key: Key): void {
    this.#entries.delete(expiryEntry(timeMs, key));
    if (timeMs === this.#earliest) this.#earliest = 'unknown';
  }

  clear(): void {
    this.#entries.clear();
    this.#earliest = undefined;
  }

  /**
   * Hands the entries of the keys from `from` on to another cell, as rows for a commit. Takes time for each key with an
   * expiry.
   */
  splitAt(from: Key, prefix: Key, rows: CellRow[]): void {
    const given: Key[] = [];
    for (const [entry] of this.#entries.entries(fullRange)) if (entry.slice(timeLength) >= from) given.push(entry);
    for (const entry of given) {
      this.remove(timeOf(entry), entry.slice(timeLength));
      rows.push({ key: prefix + entry, value: emptyBytes });
    }
  }

  /** The rows of all entries, for another cell that takes them over. */
  *rows(prefix: Key): Iterable<CellRow> {
    for (const [entry] of this.#entries.entries(fullRange)) yield { key: prefix + entry, value: emptyBytes };
  }

  freeze(...to: Parameters<Table<true>['freeze']>): void {
    this.#entries.freeze(...to);
  }

  committed(): void {
    this.#entries.committed();
  }

  /** Drops everything in memory and continues with the content of the engine. */
  load(): void {
    this.#entries.forget(fullRange);
    this.#earliest = 'unknown';
    this.added = 0;
  }
}
