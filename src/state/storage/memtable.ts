import { contains, type Key, type Range, SortedMap } from '../../base/index.ts';
import { bulkRemovalRowsMin, rowOverheadBytes } from '../limits.ts';

/** A cleared range counts like the fewest rows that it removes, so that many of them bring a checkpoint. */
const clearedRangeBytes = bulkRemovalRowsMin * rowOverheadBytes;

/**
 * The changes of a table between two checkpoints: a value for each key that was set, null for each that was deleted.
 * Keys are sorted only when their order is needed.
 */
export class Memtable<V> {
  readonly changes = new Map<Key, V | null>();
  /** The table was cleared: all older layers are obsolete. */
  isCleared = false;
  /** Ranges in which all older layers are obsolete, by their first key. They do not overlap. */
  readonly clearedRanges = new SortedMap<Range>();
  bytes = 0;
  readonly #lengthOf: (value: V) => number;
  readonly #order = new SortedMap<true>();
  readonly #unordered = new Set<Key>();
  /** Keys that no older layer has. If they are deleted again, no trace is needed. */
  readonly #own = new Set<Key>();

  constructor(lengthOf: (value: V) => number) {
    this.#lengthOf = lengthOf;
  }

  /** The value, null if the key was deleted, undefined if this layer does not know the key. */
  get(key: Key): V | null | undefined {
    return this.changes.get(key);
  }

  /** `isNew`: no older layer has the key. */
  set(key: Key, value: V | null, isNew = false): void {
    const old = this.changes.get(key);
    if (old === undefined) {
      if (isNew) this.#own.add(key);
      this.#unordered.add(key);
      this.bytes += key.length + rowOverheadBytes;
    } else if (old !== null) {
      this.bytes -= this.#lengthOf(old);
    }
    if (value !== null) this.bytes += this.#lengthOf(value);
    this.changes.set(key, value);
  }

  delete(key: Key): void {
    if (this.#own.has(key)) this.#drop(key, this.changes.get(key)!);
    else this.set(key, null);
  }

  clear(): void {
    this.changes.clear();
    this.#order.clear();
    this.#unordered.clear();
    this.#own.clear();
    this.clearedRanges.clear();
    this.bytes = clearedRangeBytes;
    this.isCleared = true;
  }

  /** Whether older layers are obsolete for the key. */
  hides(key: Key): boolean {
    if (this.isCleared || this.clearedRanges.size === 0) return this.isCleared;
    const [nearest] = this.clearedRanges.entriesDown('', `${key}\0`);
    return nearest !== undefined && contains(nearest[1], key);
  }

  /** Removes all keys of a range, in older layers too. Returns a function that reverts this and later changes there. */
  clearRange(range: Range): () => void {
    const wasCleared = this.clearedRanges.has(range.from);
    const removed = this.#take(range);
    if (!wasCleared) this.bytes += clearedRangeBytes;
    this.clearedRanges.set(range.from, range);

    return () => {
      this.#take(range);
      for (const { key, value, isOwn } of removed) this.set(key, value, isOwn);
      if (wasCleared) return;
      this.clearedRanges.delete(range.from);
      this.bytes -= clearedRangeBytes;
    };
  }

  #take({ from, to }: Range): { readonly key: Key; readonly value: V | null; readonly isOwn: boolean }[] {
    const taken = [...this.entries(from, to, false)].map(([key, value]) => ({ key, value, isOwn: this.#own.has(key) }));
    for (const { key, value } of taken) this.#drop(key, value);
    return taken;
  }

  /** Removes and returns the changes of the keys from `from` on. */
  takeFrom(from: Key): (readonly [Key, V | null])[] {
    const taken: (readonly [Key, V | null])[] = [];
    for (const [key, value] of this.changes) if (key >= from) taken.push([key, value]);
    for (const [key, value] of taken) this.#drop(key, value);
    for (const [first] of [...this.clearedRanges.entries(from)]) this.clearedRanges.delete(first);
    return taken;
  }

  /** Changes of the keys in [from, to), in ascending or descending order. */
  *entries(from: Key, to: Key | undefined, isDown: boolean): IterableIterator<readonly [Key, V | null]> {
    this.#sort();
    const keys = isDown ? this.#order.entriesDown(from, to) : this.#order.entries(from, to);
    for (const [key] of keys) yield [key, this.changes.get(key)!];
  }

  #drop(key: Key, value: V | null): void {
    this.changes.delete(key);
    this.#own.delete(key);
    if (!this.#unordered.delete(key)) this.#order.delete(key);
    this.bytes -= key.length + rowOverheadBytes + (value === null ? 0 : this.#lengthOf(value));
  }

  #sort(): void {
    for (const key of this.#unordered) this.#order.set(key, true);
    this.#unordered.clear();
  }
}
