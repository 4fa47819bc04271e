import { type Bytes, type Key, type Range, retainBytes } from '../../../foundation/base/index.ts';
import { residentOverheadBytes, rowOverheadBytes } from '../limits.ts';
import { Deque } from './deque.ts';

/** The row is changed if its two contents differ. */
interface ResidentRow {
  readonly name: Key;
  value: Bytes;
  /** The value in the table; undefined for a new row. Never a view of a slab, which would not be counted. */
  stored: Bytes | undefined;
}

/** A search looks this far from each end first, because queues are used there. */
const endRows = 8;

/** All rows of one collection, in the order of their names. */
export class ResidentRows {
  /** It is a list or a stream. */
  readonly isQueue: boolean;
  /** Its memory. */
  bytes: number;
  /** The memory that its changed rows would take in the table. */
  pendingBytes = 0;
  /** It was used since the last search for collections to evict. */
  isUsed = false;
  readonly #homeLength: number;
  readonly #rows = new Deque<ResidentRow>();
  /** Rows that the table still has. A row of the same name may have been added since. */
  #removed: Key[] = [];

  constructor(home: Key, isQueue: boolean, stored: Iterable<readonly [Key, Bytes]>) {
    this.isQueue = isQueue;
    this.#homeLength = home.length;
    this.bytes = home.length + residentOverheadBytes;

    for (const [name, bytes] of stored) {
      const value = retainBytes(bytes);
      this.#insert(this.length, { name, value, stored: value });
    }
  }

  get length(): number {
    return this.#rows.length;
  }

  get(name: Key): Bytes | undefined {
    const row = this.#rows.at(this.#indexOf(name));
    return row?.name === name ? row.value : undefined;
  }

  set(name: Key, value: Bytes): void {
    const index = this.#indexOf(name);
    const row = this.#rows.at(index);
    if (row?.name !== name) return this.#insert(index, { name, value, stored: undefined });

    this.#count(row, -1);
    row.value = value;
    this.#count(row, 1);
  }

  delete(name: Key): void {
    const index = this.#indexOf(name);
    const row = this.#rows.at(index);
    if (row?.name !== name) return;

    this.#count(row, -1);
    this.#rows.remove(index);
    if (row.stored === undefined) return;

    this.#removed.push(row.name);
    this.#countRemoved(name, 1);
  }

  /** The names are returned without their first `skipped` characters. */
  *entries({ from, to }: Range, isDown: boolean, skipped: number): IterableIterator<readonly [Key, Bytes]> {
    const first = this.#indexOf(from);
    const end = to === undefined ? this.length : this.#indexOf(to);

    for (let i = 0; i < end - first; i++) {
      const { name, value } = this.#rows.at(isDown ? end - 1 - i : first + i)!;
      yield [name.slice(skipped), value];
    }
  }

  /** Passes each change to `store`, a deletion without a value. Afterwards no row counts as changed. */
  flush(store: (name: Key, value: Bytes | undefined, isNew: boolean) => void): void {
    for (const name of this.#removed) {
      store(name, undefined, false);
      this.#countRemoved(name, -1);
    }
    this.#removed = [];

    for (let i = 0; i < this.length; i++) {
      const row = this.#rows.at(i)!;
      if (row.value === row.stored) continue;

      this.#count(row, -1);
      row.value = retainBytes(row.value);
      store(row.name, row.value, row.stored === undefined);
      row.stored = row.value;
      this.#count(row, 1);
    }
  }

  #insert(index: number, row: ResidentRow): void {
    this.#rows.insert(index, row);
    this.#count(row, 1);
  }

  #count({ name, value, stored }: ResidentRow, sign: 1 | -1): void {
    const emptyRowBytes = this.#homeLength + name.length + rowOverheadBytes;
    this.bytes += sign * (emptyRowBytes + rowOverheadBytes + (stored?.length ?? 0));
    if (value === stored) return;

    this.bytes += sign * value.length;
    this.pendingBytes += sign * (emptyRowBytes + value.length);
  }

  #countRemoved(name: Key, sign: 1 | -1): void {
    this.bytes += sign * (name.length + rowOverheadBytes);
    this.pendingBytes += sign * (this.#homeLength + name.length + rowOverheadBytes);
  }

  /** The first row whose name is not below `name`. */
  #indexOf(name: Key): number {
    const rows = this.#rows;
    let low = 0;
    let high = rows.length;

    if (high > 4 * endRows) {
      if (rows.at(high - endRows)!.name < name) low = high - endRows;
      else if (name < rows.at(endRows)!.name) high = endRows;
    }

    while (low < high) {
      const middle = (low + high) >>> 1;
      if (rows.at(middle)!.name < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
