import { type Bytes, encode, type Key, keyAfter, prefixRange, type Range } from '../../../foundation/base/index.ts';
import {
  highestId,
  lowestId,
  type StreamEntry,
  type StreamHeader,
  type StreamId,
  streamHeader,
  streamRecordOf,
  streamRowPrefixes,
} from '../../command/index.ts';
import { Collection } from '../collections/collection.ts';
import type { Cause } from '../commands/causes.ts';
import { bulkRemovalRowsMin } from '../limits.ts';
import type { StateData } from '../stateData.ts';

const { entry: entryPrefix, header: headerRow } = streamRowPrefixes;
const emptyHeader: StreamHeader = {
  length: 0,
  lastId: lowestId,
  maxDeletedId: lowestId,
  entriesAdded: 0,
  groupCount: 0,
};

/** A stream of a cell, during one command that reads or changes it. See docs/internals/streams.md. */
export class Stream {
  readonly key: Key;
  readonly rows: Collection;
  /** Whether the key existed before the command. */
  readonly exists: boolean;
  /** Names the change in keyspace notifications, if the command alone does not. */
  cause: Cause | undefined;
  readonly #data: StateData;
  readonly #header: StreamHeader;
  #isChanged = false;

  private constructor(data: StateData, key: Key, rows: Collection) {
    this.#data = data;
    this.key = key;
    this.rows = rows;
    const stored = rows.get(headerRow);
    this.exists = stored !== undefined;
    this.#header = stored === undefined ? { ...emptyHeader } : streamRecordOf(streamHeader, stored);
  }

  /** The stream at a key, which may not exist yet. Undefined if the key holds another type. */
  static of(data: StateData, key: Key): Stream | undefined {
    const rows = Collection.of(data, key, 'stream');
    return rows && new Stream(data, key, rows);
  }

  /** Later changes show in the same object. */
  get header(): StreamHeader {
    return this.#header;
  }

  /** The number of rows of groups, consumers and pending entries. */
  get groupRows(): number {
    return this.rows.count - this.#header.length;
  }

  /** Changes the header. This creates a missing stream. */
  update(change: Partial<StreamHeader>): void {
    Object.assign(this.#header, change);
    this.#isChanged = true;
  }

  fieldsOf(id: StreamId): Bytes | undefined {
    return this.rows.get(entryPrefix + id);
  }

  /** The entries between two ids, both included. Change nothing during the iteration. */
  *entries(first = lowestId, last = highestId, isDown = false): IterableIterator<StreamEntry> {
    if (this.#header.length === 0 || first > last) return;
    for (const [row, fields] of this.rows.rows(idRange(entryPrefix, first, last), isDown))
      yield { id: row.slice(entryPrefix.length), fields };
  }

  /** The first or the last entry. */
  edge(isLast: boolean): StreamEntry | undefined {
    const [entry] = this.entries(lowestId, highestId, isLast);
    return entry;
  }

  /** The id must be above `lastId` (STREAM-1). */
  append(id: StreamId, fields: Bytes): void {
    const { length, entriesAdded } = this.#header;
    this.rows.add(entryPrefix + id, fields);
    this.update({ length: length + 1, entriesAdded: entriesAdded + 1, lastId: id });
  }

  /** Removes an entry. Returns false if there is none. */
  remove(id: StreamId): boolean {
    const isRemoved = this.rows.delete(entryPrefix + id);
    if (isRemoved) this.update({ length: this.#header.length - 1 });
    return isRemoved;
  }

  /** Removes all entries in bulk, and writes the rows of the groups again. Returns false if that would not be faster. */
  tryRemoveAll(): boolean {
    if (this.#header.length < Math.max(bulkRemovalRowsMin, this.groupRows)) return false;
    const kept = [...this.rows.rows({ from: headerRow, to: undefined })];
    if (!this.rows.tryRemoveAll()) return false;
    for (const [row, value] of kept) this.rows.set(row, value);
    this.update({ length: 0 });
    return true;
  }

  /** Removes the oldest entries. */
  removeFirst(count: number): void {
    if (count === 0) return;

    const length = this.#header.length - count;
    if (!this.rows.tryKeepOnly(this.groupRows + length, this.#rowsWithLast(length))) {
      this.rows.loadIfRoom();
      this.rows.deleteAll(limited(this.rows.rows(prefixRange(entryPrefix)), count));
    }
    this.update({ length });
  }

  /** The rows of the newest entries, and all rows that are no entries. */
  *#rowsWithLast(count: number): Iterable<readonly [Key, Bytes]> {
    yield* limited(this.rows.rows(prefixRange(entryPrefix), true), count);
    yield* this.rows.rows({ from: headerRow, to: undefined });
  }

  removeRowsWith(prefix: Key): void {
    this.rows.deleteAll(this.rows.rows(prefixRange(prefix)));
  }

  /** Every change must end with this call. */
  close(): void {
    if (this.#isChanged) this.rows.set(headerRow, encode(streamHeader, this.#header));
    this.#data.cause = this.cause;
    this.rows.close();
    this.#data.cause = undefined;
  }
}

/** The rows that consist of a prefix and an id between two ids, both included. */
export function idRange(prefix: Key, first: StreamId, last: StreamId): Range {
  return { from: prefix + first, to: keyAfter(prefix + last) };
}

/** The first items. It reads no item beyond them. */
export function* limited<T>(items: Iterable<T>, countMax: number): IterableIterator<T> {
  let left = countMax;
  if (left <= 0) return;
  for (const item of items) {
    yield item;
    if (--left === 0) return;
  }
}
