import { type Bytes, type Key, type Range, retainBytes } from '../../base/index.ts';
import { residentOverheadBytes, rowOverheadBytes } from '../limits.ts';

/** Undefined stands for a row that does not exist. The row is changed if the two differ. */
export interface ResidentRow {
  readonly name: Key;
  value: Bytes | undefined;
  /** What the table has. It is never a view of a slab, which would stay in memory without being counted. */
  stored: Bytes | undefined;
}

/** All rows of one small collection, in the order of their names. */
export class ResidentRows {
  /** Its memory. */
  bytes: number;
  /** The memory that its changed rows would take in the table. */
  pendingBytes = 0;
  /** It was used since the last search for collections to evict. */
  isUsed = false;
  readonly #homeLength: number;
  #rows: ResidentRow[] = [];

  constructor(home: Key, stored: Iterable<readonly [Key, Bytes]>) {
    this.#homeLength = home.length;
    this.bytes = home.length + residentOverheadBytes;

    for (const [name, bytes] of stored) {
      const value = retainBytes(bytes);
      const row = { name, value, stored: value };
      this.#rows.push(row);
      this.#count(row, 1);
    }
  }

  /** Includes deleted rows that the table still has. */
  get length(): number {
    return this.#rows.length;
  }

  get(name: Key): Bytes | undefined {
    const row = this.#rows[this.#indexOf(name)];
    return row?.name === name ? row.value : undefined;
  }

  set(name: Key, value: Bytes | undefined): void {
    const at = this.#indexOf(name);
    let row = this.#rows[at];
    if (row?.name === name) this.#count(row, -1);
    else {
      row = { name, value, stored: undefined };
      this.#insert(at, row);
    }

    row.value = value;
    if (value === undefined && row.stored === undefined) this.#remove(at);
    else this.#count(row, 1);
  }

  /** The names are returned without their first `skipped` characters. */
  *entries({ from, to }: Range, isDown: boolean, skipped: number): IterableIterator<readonly [Key, Bytes]> {
    const rows = this.#rows;
    const first = this.#indexOf(from);
    const end = to === undefined ? rows.length : this.#indexOf(to);

    for (let i = 0; i < end - first; i++) {
      const { name, value } = rows[isDown ? end - 1 - i : first + i]!;
      if (value !== undefined) yield [name.slice(skipped), value];
    }
  }

  /** Passes each changed row to `store`. Afterwards none counts as changed. */
  flush(store: (row: ResidentRow) => void): void {
    for (const row of this.#rows) {
      if (row.value === row.stored) continue;

      row.value &&= retainBytes(row.value);
      store(row);
      this.#count(row, -1);
      row.stored = row.value;
      if (row.value !== undefined) this.#count(row, 1);
    }

    this.#rows = this.#rows.filter(({ value }) => value !== undefined);
  }

  #count({ name, value, stored }: ResidentRow, sign: 1 | -1): void {
    const emptyRowBytes = this.#homeLength + name.length + rowOverheadBytes;
    this.bytes += sign * (emptyRowBytes + rowOverheadBytes + (stored?.length ?? 0));
    if (value === stored) return;

    this.bytes += sign * (value?.length ?? 0);
    this.pendingBytes += sign * (emptyRowBytes + (value?.length ?? 0));
  }

  /** The first row whose name is not below `name`. */
  #indexOf(name: Key): number {
    let low = 0;
    let high = this.#rows.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#rows[middle]!.name < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** For so few rows a loop is faster than `splice`. */
  #insert(at: number, row: ResidentRow): void {
    const rows = this.#rows;
    for (let i = rows.length; i > at; i--) rows[i] = rows[i - 1]!;
    rows[at] = row;
  }

  #remove(at: number): void {
    const rows = this.#rows;
    for (let i = at + 1; i < rows.length; i++) rows[i - 1] = rows[i]!;
    rows.pop();
  }
}
