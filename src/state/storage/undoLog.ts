import type { Bytes, Key } from '../../base/index.ts';

/** Undefined stands for a row that does not exist. */
export interface OverwrittenRow {
  readonly home: Key;
  readonly name: Key;
  readonly old: Bytes | undefined;
  value: Bytes | undefined;
}

/** The rows of collections that a trial has written, with the content that they had before it. */
export class UndoLog {
  /** In the order of their first writes. Write intents keep it, so it is part of the replicated state. */
  rows: OverwrittenRow[] = [];
  readonly #homes = new Map<Key, Map<Key, OverwrittenRow>>();

  /** Returns false if the row is written for the first time. The caller must then add it. */
  tryUpdate(home: Key, name: Key, value: Bytes | undefined): boolean {
    const row = this.#homes.get(home)?.get(name);
    if (row !== undefined) row.value = value;

    return row !== undefined;
  }

  add(row: OverwrittenRow): void {
    const names = this.#homes.get(row.home);
    if (names === undefined) this.#homes.set(row.home, new Map<Key, OverwrittenRow>().set(row.name, row));
    else names.set(row.name, row);

    this.rows.push(row);
  }

  /** Removes and returns the rows of a home. */
  take(home: Key): Iterable<OverwrittenRow> {
    const names = this.#homes.get(home);
    if (names === undefined) return [];

    this.#homes.delete(home);
    this.rows = this.rows.filter((row) => row.home !== home);
    return names.values();
  }
}
