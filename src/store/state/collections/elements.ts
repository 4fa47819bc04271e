import {
  assert,
  type ByteSlice,
  type Bytes,
  bytesOfKey,
  copyBytes,
  fullRange,
  type Key,
  keyOfBytes,
  must,
  prefixRange,
  type Range,
  SlabAllocator,
} from '../../../foundation/base/index.ts';
import type { IntendedElement, ValueKind } from '../../command/index.ts';
import type { ChangeWriter } from '../changeLog/changeWriter.ts';
import { bulkRemovalRowsMin } from '../limits.ts';
import type { CellRow } from '../storage/cellRow.ts';
import { ElementTable } from '../storage/elementTable.ts';
import type { RowReader } from '../storage/rowSlots.ts';
import { type OverwrittenRow, UndoLog } from '../storage/undoLog.ts';
import { Homes } from './homes.ts';

/** No element has this name. In a write intent it removes all elements, or takes those of the key in the value. */
const allElements: Key = '';

/** Returns the key whose elements a write intent moves; undefined for any other one. */
export function sourceOfMove({ name, value }: IntendedElement): Key | undefined {
  return name === allElements && value !== undefined ? keyOfBytes(value) : undefined;
}

function isQueue(kind: ValueKind): boolean {
  return kind === 'list' || kind === 'stream';
}

/** The writes of a trial that has ended, and that are still in place. */
export interface ElementTrial {
  readonly rows: readonly OverwrittenRow[];
  /** The homes that it has cleared in bulk. */
  readonly emptied: readonly Key[];
  readonly hasSwaps: boolean;
  /** Nothing else may have written the same collections, and no checkpoint may have begun. */
  revert(): void;
}

/**
 * The elements of all collections in a cell: one row for each, stored after the home of its collection and in the order
 * of its name. The rows of a key are adjacent and in key order, so a split of the cell divides them correctly.
 */
export class Elements {
  readonly homes = new Homes();
  readonly #rows: ElementTable;
  readonly #changeWriter: ChangeWriter;
  readonly #slabs = new SlabAllocator();
  /** Undefined if there is no trial. */
  #trial: UndoLog | undefined;
  /** The swaps of homes in the trial. Undefined if it may not swap any. */
  #swaps: (readonly [Key, Key])[] | undefined;
  /** The homes that the trial has cleared in bulk, and how to revert that. Undefined if it may not. */
  #bulkRemovals: Map<Key, () => void> | undefined;

  /** Write intents that the trial has not executed. */
  #moves: IntendedElement[] = [];

  constructor(storage: RowReader, range: Range, onDamage: () => void, changeWriter: ChangeWriter) {
    this.#changeWriter = changeWriter;
    this.#rows = new ElementTable(storage, range, onDamage);
  }

  get pendingBytes(): number {
    return this.#rows.pendingBytes;
  }

  get unflushedBytes(): number {
    return this.#rows.unflushedBytes;
  }

  get work(): number {
    return this.#rows.work;
  }

  /** Declares that a key has no elements, and is about to get some. */
  admitEmpty(owner: Key, kind: ValueKind): void {
    this.#rows.admitEmpty(this.homes.of(owner), isQueue(kind));
  }

  /** Declares that a key has few elements, and that it is worth reading them all. */
  load(owner: Key, kind: ValueKind): void {
    this.#rows.load(this.homes.of(owner), isQueue(kind));
  }

  /** Reads all rows of a list or a stream, if they can stay in memory. */
  loadQueue(owner: Key, rowCount: number, rowBytes: number): void {
    if (this.#rows.hasRoomForQueue(rowCount, rowBytes + rowCount * owner.length))
      this.#rows.load(this.homes.of(owner), true);
  }

  /** Frees memory. No iteration may be in progress. */
  trim(): void {
    this.#rows.trim();
  }

  get(owner: Key, name: Key): Bytes | undefined {
    return this.#rows.get(this.homes.of(owner), name);
  }

  /** The value is kept without a copy, so it must not be a view of temporary bytes. `isNew`: `get` finds nothing. */
  set(owner: Key, name: Key, value: Bytes, isNew = false): void {
    this.#write(this.homes.of(owner), name, value, isNew);
    if (this.#changeWriter.isOn)
      this.#changeWriter.putElement(owner, name, { bytes: value, at: 0, end: value.length }, isNew);
  }

  /** A view of a slab is one object for the collector, and an array of its own is three. A checkpoint copies what stays. */
  setCopy(owner: Key, name: Key, { bytes, at, end }: ByteSlice, isNew: boolean): void {
    const copy = this.#slabs.keep(bytes, at, end - at);
    this.set(owner, name, copy.bytes.subarray(copy.at, copy.end), isNew);
  }

  /** A caller that knows the `content` of the row saves a trial a read. */
  delete(owner: Key, name: Key, content?: Bytes): void {
    this.#write(this.homes.of(owner), name, undefined, false, content);
    this.#changeWriter.putElement(owner, name, undefined, false);
  }

  #write(home: Key, name: Key, value: Bytes | undefined, isNew: boolean, content?: Bytes): void {
    if (this.#trial?.tryUpdate(home, name, value) === false)
      this.#trial.add({ home, name, value, old: isNew ? undefined : (content ?? this.#rows.get(home, name)) });

    this.#rows.set(home, name, value, isNew);
  }

  /**
   * The rows of a collection that have a prefix and then a name in the range, ascending or descending. Change nothing
   * during the iteration.
   */
  entries(owner: Key, { from, to }: Range, isDown = false, prefix: Key = ''): IterableIterator<readonly [Key, Bytes]> {
    const names = { from: prefix + from, to: to === undefined ? prefixRange(prefix).to : prefix + to };
    return this.#rows.entries(this.homes.of(owner), names, isDown, prefix.length);
  }

  /** False in a trial whose writes are needed, because write intents cannot express a swap. */
  get canSwapHomes(): boolean {
    return this.#trial === undefined || this.#swaps !== undefined;
  }

  /** Gives each of two keys the elements of the other, without touching a row. */
  swapHomes(one: Key, other: Key): void {
    this.homes.swap(one, other);
    this.#swaps?.push([one, other]);
    this.#changeWriter.swapElements(one, other);
  }

  /** Ends a trial's work on two keys with the intent that the second one takes the elements of the first. */
  intendMove(key: Key, to: Key): void {
    this.#moves.push({ owner: to, name: allElements, value: bytesOfKey(key) });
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
    this.#changeWriter.removeElements(owner);

    const home = this.homes.of(owner);
    const mayBulk = this.#trial === undefined || this.#bulkRemovals !== undefined;
    // Nothing may change while rows are read, and all their values together may not fit in memory.
    const names: Key[] = [];

    for (const [name] of this.#rows.entries(home, fullRange)) {
      names.push(name);
      if (mayBulk && names.length === bulkRemovalRowsMin) return this.#removeInBulk(home);
    }

    for (const name of names) this.#write(home, name, undefined, false);
  }

  #removeInBulk(home: Key): void {
    // The end of the trial returns to the state at the removal, which must not contain earlier writes of the trial.
    for (const { name, old } of this.#trial?.take(home) ?? []) this.#rows.set(home, name, old);

    const revert = this.#rows.clearHome(home);
    if (this.#bulkRemovals?.has(home) === false) this.#bulkRemovals.set(home, revert);
  }

  /** Executes a write that `trialWrites` returned, unless it is a move. */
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
    this.#trial = new UndoLog();
    this.#bulkRemovals = mayBulk ? new Map() : undefined;
  }

  /** Declares that the running trial will not become write intents. */
  allowSwaps(): void {
    this.#swaps = [];
  }

  /** The writes of the running trial. */
  trialWrites(): IntendedElement[] {
    const writes: IntendedElement[] = [];
    for (const home of this.#bulkRemovals?.keys() ?? [])
      writes.push({ owner: this.homes.ownerOf(home), name: allElements, value: undefined });
    for (const { home, name, value } of this.#trial?.rows ?? [])
      writes.push({ owner: this.homes.ownerOf(home), name, value });
    return writes.concat(this.#moves);
  }

  endTrial(): ElementTrial {
    const { rows } = must(this.#trial, 'a trial ends that did not begin');
    const bulkRemovals = this.#bulkRemovals;
    const swaps = this.#swaps ?? [];
    this.#trial = undefined;
    this.#moves = [];
    this.#bulkRemovals = undefined;
    this.#swaps = undefined;

    const revert = (): void => {
      for (const { home, name, old } of rows) this.#rows.set(home, name, old);
      for (const revertRemoval of bulkRemovals?.values() ?? []) revertRemoval();
      for (const [one, other] of swaps.reverse()) this.homes.swap(one, other);
    };
    return { rows, emptied: [...(bulkRemovals?.keys() ?? [])], hasSwaps: swaps.length > 0, revert };
  }

  splitAt(from: Key, clear: Range[], rows: CellRow[]): void {
    this.#rows.splitAt(from, clear, rows);
  }

  flushSome(bytesMin: number): void {
    this.#rows.flushSome(bytesMin);
  }

  freeze(clear: Range[], rows: CellRow[]): void {
    this.#rows.freeze(clear, rows);
  }

  committed(): void {
    this.#rows.committed();
  }

  forget(range: Range): void {
    this.#rows.forget(range);
  }
}
