import type { Bytes, Key } from '../../../foundation/base/index.ts';

/** Undefined stands for a row that does not exist. */
export interface OverwrittenRow {
  readonly home: Key;
  readonly name: Key;
  readonly old: Bytes | undefined;
  value: Bytes | undefined;
}

/** Up to this many rows of a home are searched one by one, which saves a map for each job of a queue. */
const listedRowsMax = 12;

type RowsOfHome = OverwrittenRow[] | Map<Key, OverwrittenRow>;

/** The rows of collections that a trial has written, with the content that they had before it. */
export class UndoLog {
  /** In the order of their first writes. Write intents keep it, so it is part of the replicated state. */
  rows: OverwrittenRow[] = [];
  readonly #homes = new Map<Key, RowsOfHome>();

  /** Returns false if the row is written for the first time. The caller must then add it. */
  tryUpdate(home: Key, name: Key, value: Bytes | undefined): boolean {
    const known = this.#homes.get(home);
    const row = Array.isArray(known) ? known.find((one) => one.name === name) : known?.get(name);
    if (row !== undefined) row.value = value;

    return row !== undefined;
  }

  add(row: OverwrittenRow): void {
    const known = this.#homes.get(row.home);
    this.rows.push(row);

    if (known === undefined) this.#homes.set(row.home, [row]);
    else if (!Array.isArray(known)) known.set(row.name, row);
    else if (known.push(row) > listedRowsMax) this.#homes.set(row.home, new Map(known.map((one) => [one.name, one])));
  }

  /** Removes and returns the rows of a home. */
  take(home: Key): Iterable<OverwrittenRow> {
    const known = this.#homes.get(home);
    if (known === undefined) return [];

    this.#homes.delete(home);
    this.rows = this.rows.filter((row) => row.home !== home);
    return known.values();
  }
}
