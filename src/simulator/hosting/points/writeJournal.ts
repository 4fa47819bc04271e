import type { Assignment, PointPart } from '../../../apps/hosting/index.ts';

/** `instance`: a server that writes by itself, as in a migration. `session`: an operator with `selfman proxy`. */
export interface Author {
  readonly kind: 'client' | 'instance' | 'worker' | 'job' | 'session';
  readonly task?: Assignment;
}

/** A file, a row or a counter. Its times count the events of the journal, so that no clock matters. */
export interface AppWrite {
  /** The entry of the ledger. */
  readonly entry: number;
  readonly part: PointPart['kind'];
  readonly author: Author;
  readonly begun: number;
  /** Missing unless its author has learnt that it is done. */
  acknowledged?: number;
}

/** The writes of `shop` to its volume, its database and its store, regardless of what has become of them. */
export class WriteJournal {
  /** By their entries. */
  readonly #writes = new Map<number, AppWrite>();
  #now = 0;

  /** Returns a time after all earlier ones. */
  tick(): number {
    return ++this.#now;
  }

  add(write: AppWrite): void {
    this.#writes.set(write.entry, write);
  }

  has(entry: number): boolean {
    return this.#writes.has(entry);
  }

  /** Returns the writes among the entries of a log or a store. */
  among(entries: Iterable<number>): readonly AppWrite[] {
    return [...entries].flatMap((entry) => this.#writes.get(entry) ?? []);
  }

  since(time: number): readonly AppWrite[] {
    return [...this.#writes.values()].filter(({ begun }) => begun > time);
  }
}
