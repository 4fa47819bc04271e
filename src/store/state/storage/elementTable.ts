import {
  assert,
  type Bytes,
  fullRange,
  type Key,
  prefixRange,
  type Range,
  retainBytes,
} from '../../../foundation/base/index.ts';
import { elementPrefix, elementsOf, rowOf, spelled, spelledRange } from '../../command/index.ts';
import {
  bytesPerRowWork,
  residentBytesMax,
  residentQueueRowsMax,
  residentQueueShareMax,
  residentRowsMax,
  rowCacheKept,
  rowOverheadBytes,
  rowWriteWork,
} from '../limits.ts';
import type { CellRow } from './cellRow.ts';
import { ResidentRows } from './residentRows.ts';
import type { RowReader } from './rowSlots.ts';
import { cacheBytesMaxOf, type RowCodec, Table } from './table.ts';

const elementCodec: RowCodec<Bytes> = {
  encode: (value) => value,
  decode: retainBytes,
  lengthOf: (value) => value.length,
};

/**
 * The rows of all collections of a cell, by home and name. A small collection or a queue may be *resident*: all its rows are
 * in memory, and its changes reach the table only before a checkpoint. Residence changes no result (COL-6).
 */
export class ElementTable {
  /** The work so far, in reads of one short row. */
  work = 0;
  readonly #storage: RowReader;
  readonly #table: Table<Bytes>;
  /** By home, the next to be evicted first. */
  readonly #residents = new Map<Key, ResidentRows>();
  #residentBytes = 0;
  #unflushedBytes = 0;

  constructor(storage: RowReader, range: Range, onDamage: () => void) {
    this.#storage = storage;
    this.#table = new Table({
      storage,
      prefix: elementPrefix,
      range: spelledRange(range),
      codec: elementCodec,
      onDamage,
    });
  }

  get pendingBytes(): number {
    return this.#table.pendingBytes + this.#unflushedBytes;
  }

  /** The part of `pendingBytes` that only resident collections have. */
  get unflushedBytes(): number {
    return this.#unflushedBytes;
  }

  /** Makes a home resident that is known to have no rows. */
  admitEmpty(home: Key, isQueue = false): void {
    if (!this.#residents.has(home)) this.#admit(home, new ResidentRows(home, isQueue, []));
  }

  /** Reads all rows of a home that is known to have few, unless there is no room. It is allowed during an iteration. */
  load(home: Key, isQueue = false): void {
    if (this.#residents.has(home) || this.#isFull || this.#storage.isRemote) return;
    this.#admit(home, new ResidentRows(home, isQueue, this.#storedEntries(home, fullRange, false, 0)));
  }

  /** Returns true if a queue of this size can stay resident without evicting other collections. */
  hasRoomForQueue(rowCount: number, rowBytes: number): boolean {
    // Until a checkpoint each row may be replaced by another one.
    const bytes = 2 * rowBytes + 4 * rowCount * rowOverheadBytes;
    const leavesRoom = this.#residentBytes + bytes <= cacheBytesMaxOf(this.#storage) / 2;

    return leavesRoom && rowCount <= rowCacheKept * residentQueueRowsMax && bytes <= this.#queueBytesMax;
  }

  get(home: Key, name: Key): Bytes | undefined {
    const resident = this.#use(home);
    const value = resident === undefined ? this.#table.get(rowOf(home, name)) : resident.get(name);
    this.work += 1 + (value?.length ?? 0) / bytesPerRowWork;
    return value;
  }

  /** Without `value` the row is deleted. `isNew`: `get` finds nothing. */
  set(home: Key, name: Key, value: Bytes | undefined, isNew = false): void {
    this.work += rowWriteWork + (value?.length ?? 0) / bytesPerRowWork;

    const resident = this.#use(home);
    if (resident === undefined) return this.#store(home, name, value, isNew);

    this.#count(resident, -1);
    if (value === undefined) resident.delete(name);
    else resident.set(name, value);
    this.#count(resident, 1);

    if (!this.#mayStay(resident)) this.#evict(home);
    this.trim();
  }

  /** The names are returned without their first `skipped` characters. Change nothing during the iteration. */
  *entries(home: Key, names: Range, isDown = false, skipped = 0): IterableIterator<readonly [Key, Bytes]> {
    const entries =
      this.#use(home)?.entries(names, isDown, skipped) ?? this.#storedEntries(home, names, isDown, skipped);
    for (const entry of entries) {
      this.work += 1 + entry[1].length / bytesPerRowWork;
      yield entry;
    }
  }

  /** Removes all rows of a home without reading them. Returns a function that reverts this and later changes there. */
  clearHome(home: Key): () => void {
    this.#evict(home);
    const revert = this.#table.clearRange(elementsOf(home, undefined));
    return () => {
      this.#evict(home);
      revert();
    };
  }

  /** Evicts the oldest residents if there is no room. One that was used since the last time goes to the end instead. */
  trim(): void {
    if (!this.#isFull) return;

    const bytesMax = rowCacheKept * cacheBytesMaxOf(this.#storage);
    for (const [home, resident] of this.#residents) {
      if (this.#residentBytes <= bytesMax) return;

      if (resident.isUsed) {
        resident.isUsed = false;
        this.#residents.delete(home);
        this.#residents.set(home, resident);
      } else this.#evict(home);
    }
  }

  clear(): void {
    this.#dropResidents();
    this.#table.clear();
  }

  splitAt(from: Key, clear: Range[], rows: CellRow[]): void {
    for (const home of this.#residents.keys()) if (home >= from) this.#evict(home);
    this.#table.splitAt(spelled(from), clear, rows);
  }

  /** Passes changes of resident collections to the table, until they take at least `bytesMin` there. */
  flushSome(bytesMin: number): void {
    const leftBytes = this.#unflushedBytes - bytesMin;

    for (const [home, resident] of this.#residents) {
      if (this.#unflushedBytes <= leftBytes) return;
      this.#flush(home, resident);
    }
  }

  freeze(clear: Range[], rows: CellRow[]): void {
    for (const [home, resident] of this.#residents) {
      this.#flush(home, resident);
      if (resident.length === 0) this.#evict(home);
    }

    assert(this.#unflushedBytes === 0, 'COL-6: a checkpoint lacks the changes of a resident collection');
    this.#table.freeze(clear, rows);
  }

  committed(): void {
    this.#table.committed();
    // There may be more cells now.
    this.trim();
  }

  forget(range: Range): void {
    this.#dropResidents();
    this.#table.forget(spelledRange(range));
  }

  *#storedEntries(home: Key, { from, to }: Range, isDown: boolean, skipped: number): Iterable<readonly [Key, Bytes]> {
    const before = rowOf(home, '');
    const range = { from: before + from, to: to === undefined ? prefixRange(before).to : before + to };
    for (const [row, value] of this.#table.entries(range, isDown)) yield [row.slice(before.length + skipped), value];
  }

  #store(home: Key, name: Key, value: Bytes | undefined, isNew: boolean): void {
    if (value === undefined) this.#table.delete(rowOf(home, name));
    else this.#table.set(rowOf(home, name), value, isNew);
  }

  #use(home: Key): ResidentRows | undefined {
    const resident = this.#residents.get(home);
    if (resident !== undefined) resident.isUsed = true;
    return resident;
  }

  #admit(home: Key, resident: ResidentRows): void {
    this.#residents.set(home, resident);
    this.#count(resident, 1);
  }

  #flush(home: Key, resident: ResidentRows): void {
    if (resident.pendingBytes === 0) return;

    this.#count(resident, -1);
    resident.flush((name, value, isNew) => this.#store(home, name, value, isNew));
    this.#count(resident, 1);
  }

  #evict(home: Key): void {
    const resident = this.#residents.get(home);
    if (resident === undefined) return;

    this.#flush(home, resident);
    this.#count(resident, -1);
    this.#residents.delete(home);
  }

  #mayStay({ length, bytes, isQueue }: ResidentRows): boolean {
    if (length <= residentRowsMax && bytes <= residentBytesMax) return true;
    return isQueue && length <= residentQueueRowsMax && bytes <= this.#queueBytesMax;
  }

  get #queueBytesMax(): number {
    return residentQueueShareMax * cacheBytesMaxOf(this.#storage);
  }

  get #isFull(): boolean {
    return this.#residentBytes > 0 && this.#residentBytes > cacheBytesMaxOf(this.#storage);
  }

  #dropResidents(): void {
    this.#residents.clear();
    this.#residentBytes = 0;
    this.#unflushedBytes = 0;
  }

  #count({ bytes, pendingBytes }: ResidentRows, sign: 1 | -1): void {
    this.#residentBytes += sign * bytes;
    this.#unflushedBytes += sign * pendingBytes;
  }
}
