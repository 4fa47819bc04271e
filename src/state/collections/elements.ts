import {
  assert,
  type Bytes,
  contains,
  copyBytes,
  fullRange,
  type Key,
  prefixRange,
  type Range,
} from '../../base/index.ts';
import { elementPrefix, type IntendedElement, namesIn, rowOf, spelled, spelledRange } from '../../command/index.ts';
import { bulkRemovalRowsMin, bytesPerRowWork } from '../limits.ts';
import type { CellRow } from '../storage/cellRow.ts';
import type { RowReader } from '../storage/rowSlots.ts';
import { type RowCodec, Table } from '../storage/table.ts';
import { Homes } from './homes.ts';

const elementCodec: RowCodec<Bytes> = {
  encode: (value) => value,
  decode: copyBytes,
  lengthOf: (value) => value.length,
};

/** In a write intent, the deletion of this name removes all elements. No element has it. */
const allElements: Key = '';

/**
 * The elements of all collections in a cell: one row for each, stored after the home of its collection and in the order
 * of its name. The rows of a key are adjacent and in key order, so a split of the cell divides them correctly.
 */
export class Elements {
  readonly homes = new Homes();
  readonly #rows: Table<Bytes>;
  /** The previous content of the rows that were written during a trial. Undefined if there is no trial. */
  #trial: Map<Key, Bytes | undefined> | undefined;
  /** The swaps of homes in the trial. Undefined if it may not swap any. */
  #swaps: (readonly [Key, Key])[] | undefined;
  /** The homes that the trial has cleared in bulk, and how to revert that. Undefined if it may not. */
  #bulkRemovals: Map<Key, () => void> | undefined;

  constructor(storage: RowReader, range: Range, onDamage: () => void) {
    this.#rows = new Table({
      storage,
      prefix: elementPrefix,
      range: spelledRange(range),
      codec: elementCodec,
      onDamage,
    });
  }

  get pendingBytes(): number {
    return this.#rows.pendingBytes;
  }

  get work(): number {
    return this.#rows.work;
  }

  get(owner: Key, name: Key): Bytes | undefined {
    const value = this.#rows.get(rowOf(this.homes.of(owner), name));
    // A node or a long name is read without appearing in the reply.
    this.#rows.work += (value?.length ?? 0) / bytesPerRowWork;
    return value;
  }

  /** The value is kept without a copy, so it must not be a view of temporary bytes. `isNew`: `get` finds nothing. */
  set(owner: Key, name: Key, value: Bytes, isNew = false): void {
    const row = rowOf(this.homes.of(owner), name);
    this.#remember(row);
    this.#rows.set(row, value, isNew);
  }

  delete(owner: Key, name: Key): void {
    const row = rowOf(this.homes.of(owner), name);
    this.#remember(row);
    this.#rows.delete(row);
  }

  /**
   * The rows of a collection that have a prefix and then a name in the range, ascending or descending. Change nothing
   * during the iteration.
   */
  *entries(owner: Key, { from, to }: Range, isDown = false, prefix: Key = ''): IterableIterator<readonly [Key, Bytes]> {
    const before = rowOf(this.homes.of(owner), prefix);
    const range = { from: before + from, to: to === undefined ? prefixRange(before).to : before + to };
    for (const [row, value] of this.#rows.entries(range, isDown)) yield [row.slice(before.length), value];
  }

  /** False in a trial whose writes are needed, because write intents cannot express a swap. */
  get canSwapHomes(): boolean {
    return this.#trial === undefined || this.#swaps !== undefined;
  }

  /** Gives each of two keys the elements of the other, without touching a row. */
  swapHomes(one: Key, other: Key): void {
    this.homes.swap(one, other);
    this.#swaps?.push([one, other]);
  }

  /** Moves the rows of each collection whose home is on the other side of a border, before a split (COL-5). */
  separateAt(border: Key): void {
    const crossing = this.homes.displaced.filter((owner) => owner < border !== this.homes.of(owner) < border);
    const lower = crossing.filter((owner) => owner < border);
    const upper = crossing.slice(lower.length);
    assert(lower.length === upper.length, 'COL-5: the homes of a cell are no permutation of its keys');

    for (const [i, one] of lower.entries()) {
      const moved = [one, upper[i]!].map((owner) => ({ owner, rows: [...this.entries(owner, fullRange)] }));
      for (const { owner } of moved) this.clearOf(owner);
      this.homes.swap(one, upper[i]!);
      for (const { owner, rows } of moved) for (const [name, value] of rows) this.set(owner, name, value);
    }
  }

  /** Removes all elements of a collection. The time for a large one does not depend on its size in the engine. */
  clearOf(owner: Key): void {
    const range = prefixRange(rowOf(this.homes.of(owner), ''));
    const mayBulk = this.#trial === undefined || this.#bulkRemovals !== undefined;
    // Nothing may change while rows are read, and all their values together may not fit in memory.
    const rows: Key[] = [];

    for (const [row] of this.#rows.entries(range)) {
      rows.push(row);
      if (mayBulk && rows.length === bulkRemovalRowsMin) return this.#removeInBulk(this.homes.of(owner), range);
    }

    for (const row of rows) {
      this.#remember(row);
      this.#rows.delete(row);
    }
  }

  #removeInBulk(home: Key, range: Range): void {
    // The end of the trial returns to the state at the removal, which must not contain earlier writes of the trial.
    for (const [row, old] of this.#trial ?? []) {
      if (!contains(range, row)) continue;
      this.#restore(row, old);
      this.#trial!.delete(row);
    }
    const revert = this.#rows.clearRange(range);
    if (this.#bulkRemovals?.has(home) === false) this.#bulkRemovals.set(home, revert);
  }

  /** Executes a write that `endTrial` returned. */
  fulfil({ owner, name, value }: IntendedElement): void {
    if (value !== undefined) this.set(owner, name, copyBytes(value));
    else if (name === allElements) this.clearOf(owner);
    else this.delete(owner, name);
  }

  clear(): void {
    assert(this.#trial === undefined, 'TX-10: all is cleared past a transaction');
    this.#rows.clear();
    this.homes.resetFrom('');
  }

  /** `mayBulk`: the removal of a large collection may be returned as one write. */
  beginTrial(mayBulk: boolean): void {
    this.#trial = new Map();
    this.#bulkRemovals = mayBulk ? new Map() : undefined;
  }

  /** Declares that the writes of the running trial will not be used. */
  allowSwaps(): void {
    this.#swaps = [];
  }

  /** Ends the trial: reverts its writes and returns them. */
  endTrial(): IntendedElement[] {
    const before = this.#trial;
    assert(before !== undefined, 'a trial ends that did not begin');
    this.#trial = undefined;

    const removals = [...(this.#bulkRemovals ?? [])];
    this.#bulkRemovals = undefined;

    const writes: IntendedElement[] = removals.map(([home]) => ({
      owner: this.homes.ownerOf(home),
      name: allElements,
      value: undefined,
    }));
    for (const [row, old] of before) {
      const { owner: home, name } = namesIn(row);
      writes.push({ owner: this.homes.ownerOf(home), name, value: this.#rows.get(row) });
      this.#restore(row, old);
    }

    for (const [, revert] of removals) revert();
    for (const [one, other] of this.#swaps?.reverse() ?? []) this.homes.swap(one, other);
    this.#swaps = undefined;
    return writes;
  }

  #restore(row: Key, old: Bytes | undefined): void {
    if (old === undefined) this.#rows.delete(row);
    else this.#rows.set(row, old);
  }

  splitAt(from: Key, clear: Range[], rows: CellRow[]): void {
    this.#rows.splitAt(spelled(from), clear, rows);
  }

  freeze(clear: Range[], rows: CellRow[]): void {
    this.#rows.freeze(clear, rows);
  }

  committed(): void {
    this.#rows.committed();
  }

  forget(range: Range): void {
    this.#rows.forget(spelledRange(range));
  }

  #remember(row: Key): void {
    if (this.#trial !== undefined && !this.#trial.has(row)) this.#trial.set(row, this.#rows.get(row));
  }
}
