import type { Bytes, Key } from '../../base/index.ts';

export interface OverwrittenRow {
  readonly home: Key;
  readonly name: Key;
  readonly old: Bytes | undefined;
}

/** The rows of collections that a trial has written, with the content that they had before it. */
export class UndoLog {
  /** In the order of their first writes. Write intents keep it, so it is part of the replicated state. */
  rows: OverwrittenRow[] = [];
  readonly #names = new Map<Key, Set<Key>>();

  /** Returns true if a row is written for the first time. The caller must then add it. */
  claim(home: Key, name: Key): boolean {
    let names = this.#names.get(home);
    if (names === undefined) {
      names = new Set();
      this.#names.set(home, names);
    }

    const { size } = names;
    return names.add(name).size > size;
  }

  add(home: Key, name: Key, old: Bytes | undefined): void {
    this.rows.push({ home, name, old });
  }

  /** Removes and returns the rows of a home. */
  take(home: Key): readonly OverwrittenRow[] {
    if (!this.#names.delete(home)) return [];

    const taken = this.rows.filter((row) => row.home === home);
    this.rows = this.rows.filter((row) => row.home !== home);
    return taken;
  }
}
