import { type ChangePosition, type ChangeRow, isBefore } from '../command/index.ts';
import { historyBytesMax } from '../state/index.ts';
import { pageRowsMax } from './limits.ts';
import { decoded, type RecordClient, type Versioned } from './recordClient.ts';
import { nameOfRecord, type RecordRange } from './recordRef.ts';

/** Records by their ids, in the order of the ids. */
export type Mirrored<T> = ReadonlyMap<string, Versioned<T>>;

/** The records of a range at a position of the change feed. */
interface Copy<T> {
  readonly rows: Mirrored<T>;
  readonly position: ChangePosition;
  /** Some rows may be newer than the position, because changes were missed while they were read. */
  readonly isMixed?: true;
}

type OnCopy<T> = (copy: Copy<T> | undefined) => void;

/**
 * A local copy of a range of records. A read is linearizable like a read of the whole range, but it fetches only the
 * changes since the last one. Reads may overlap.
 */
export class RecordMirror<T> {
  readonly #records: RecordClient;
  readonly #source: RecordRange<T>;
  #latest: Copy<T> | undefined;
  /** The client's count of unanswered calls when the read of the latest copy began. */
  #unanswered = 0;

  constructor(records: RecordClient, source: RecordRange<T>) {
    this.#records = records;
    this.#source = source;
  }

  /** `done` gets undefined if the records cannot be read now. */
  read(done: (rows: Mirrored<T> | undefined) => void): void {
    this.#update((copy) => done(copy?.rows));
  }

  /** Reads two mirrors, usually in one round trip. The records of the other one are at least as new as these. */
  readWith<U>(other: RecordMirror<U>, done: (rows: readonly [Mirrored<T>, Mirrored<U>] | undefined) => void): void {
    let first: Copy<T> | undefined;
    let second: Copy<U> | undefined;
    let open = 2;
    const end = (): void => {
      if (--open > 0) return;
      if (first === undefined || second === undefined) return done(undefined);
      const { rows } = first;
      if (first.isMixed || isBefore(second.position, first.position))
        other.read((newer) => done(newer && [rows, newer]));
      else done([rows, second.rows]);
    };

    this.#update((copy) => {
      first = copy;
      end();
    });

    other.#update((copy) => {
      second = copy;
      end();
    });
  }

  /** Drops the copy. The next read fetches the whole range. */
  clear(): void {
    this.#latest = undefined;
  }

  #update(done: OnCopy<T>): void {
    // After a recovery from quorum loss the position of the copy may stand for other changes. So any failed call of the
    // client drops the copy: a loop does not read all its mirrors during an outage.
    const { unanswered } = this.#records;
    if (unanswered !== this.#unanswered) this.clear();
    const keep: OnCopy<T> = (copy) => {
      this.#latest = copy;
      this.#unanswered = unanswered;
      done(copy);
    };
    if (this.#latest === undefined) this.#load(keep);
    else this.#follow(this.#latest, keep, () => this.#load(keep));
  }

  /** The position is taken before the pages, so the changes after it make them consistent. */
  #load(done: OnCopy<T>): void {
    this.#records.call(this.#changesSince(undefined), (answer) => {
      if (answer?.kind !== 'changes') return done(undefined);
      this.#records.list(this.#source, (rows) => {
        if (rows === undefined) return done(undefined);
        const copy = { rows, position: answer.next };
        this.#follow(copy, done, () => done({ ...copy, isMixed: true }));
      });
    });
  }

  /** `onMissed` is called in place of `done` if the changes do not suffice to update the copy. */
  #follow({ rows, position }: Copy<T>, done: OnCopy<T>, onMissed: () => void): void {
    this.#records.call(this.#changesSince(position), (answer) => {
      if (answer?.kind !== 'changes') return done(undefined);

      const { changes, missed, next } = answer;
      const updated = missed ? undefined : this.#applied(rows, changes);
      if (updated === undefined) return onMissed();

      const copy = { rows: updated, position: next };
      if (changes.length >= pageRowsMax) this.#follow(copy, done, onMissed);
      else done(copy);
    });
  }

  #changesSince(since: ChangePosition | undefined) {
    // The whole history fits, so only the number of rows ends a page.
    const limits = { rowsMax: pageRowsMax, bytesMax: historyBytesMax };
    return { kind: 'changes', ...this.#source.range, since, ...limits, waits: false, locks: false } as const;
  }

  /** Returns undefined if a change does not tell the new value of its record. */
  #applied(before: Mirrored<T>, changes: readonly ChangeRow[]): Mirrored<T> | undefined {
    if (changes.length === 0) return before;

    const rows = new Map(before);
    let hasNewIds = false;
    for (const { kind, key, version, value: bytes } of changes) {
      const id = this.#source.idOf(nameOfRecord(key));
      if (kind === 'delete' || kind === 'expire') rows.delete(id);
      else {
        const value = bytes && decoded(this.#source.codec, bytes);
        if (value === undefined) return undefined;
        hasNewIds ||= !rows.has(id);
        rows.set(id, { value, version });
      }
    }

    return hasNewIds ? new Map([...rows].sort(([a], [b]) => (a < b ? -1 : 1))) : rows;
  }
}
