import { contains, type Key, type Range, SortedMap } from '../../../foundation/base/index.ts';
import { bulkRemovalRowsMin, rowOverheadBytes } from '../limits.ts';

/** A cleared range counts like the fewest rows that it removes, so that many of them bring a checkpoint. */
const clearedRangeBytes = bulkRemovalRowsMin * rowOverheadBytes;

/** The `place` of a change that is in the sorted index. */
const sorted = -1;

interface Change<V> {
  readonly key: Key;
  value: V | null;
  /** No older layer has the key. If it is deleted again, no trace is needed. */
  readonly isOwn: boolean;
  /** Its index among the unsorted changes. */
  place: number;
}

/**
 * The changes of a table between two checkpoints: a value for each key that was set, null for each that was deleted.
 * Keys are sorted only when their order is needed.
 */
export class Memtable<V> {
  /** The table was cleared: all older layers are obsolete. */
  isCleared = false;
  /** Ranges in which all older layers are obsolete, by their first key. They do not overlap. */
  readonly clearedRanges = new SortedMap<Range>();
  bytes = 0;
  readonly #lengthOf: (value: V) => number;
  readonly #changes = new Map<Key, Change<V>>();
  readonly #sorted = new SortedMap<Change<V>>();
  #unsorted: Change<V>[] = [];

  constructor(lengthOf: (value: V) => number) {
    this.#lengthOf = lengthOf;
  }

  /** In no particular order. */
  get changes(): Iterable<Readonly<Change<V>>> {
    return this.#changes.values();
  }

  /** The value, null if the key was deleted, undefined if this layer does not know the key. */
  get(key: Key): V | null | undefined {
    return this.#changes.get(key)?.value;
  }

  /** `isNew`: no older layer has the key. */
  set(key: Key, value: V | null, isNew = false): void {
    const change = this.#changes.get(key);
    if (change === undefined) this.#add(key, value, isNew);
    else this.#replace(change, value);
  }

  delete(key: Key): void {
    const change = this.#changes.get(key);
    if (change === undefined) this.#add(key, null, false);
    else if (change.isOwn) this.#drop(change);
    else this.#replace(change, null);
  }

  clear(): void {
    this.#changes.clear();
    this.#sorted.clear();
    this.#unsorted = [];
    this.clearedRanges.clear();
    this.bytes = clearedRangeBytes;
    this.isCleared = true;
  }

  /** Whether older layers are obsolete for the key. */
  hides(key: Key): boolean {
    if (this.isCleared || this.clearedRanges.size === 0) return this.isCleared;
    const nearest = this.clearedRanges.floor(key);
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

  #take({ from, to }: Range): readonly Change<V>[] {
    this.#sort();
    const taken = Array.from(this.#sorted.entries(from, to), ([, change]) => change);
    for (const change of taken) this.#drop(change);
    return taken;
  }

  /** Removes and returns the changes of the keys from `from` on. */
  takeFrom(from: Key): readonly Readonly<Change<V>>[] {
    const taken = [...this.#changes.values()].filter(({ key }) => key >= from);
    for (const change of taken) this.#drop(change);
    for (const [first] of [...this.clearedRanges.entries(from)]) this.clearedRanges.delete(first);
    return taken;
  }

  /** Changes of the keys in [from, to), in ascending or descending order. */
  *entries(from: Key, to: Key | undefined, isDown: boolean): IterableIterator<readonly [Key, V | null]> {
    this.#sort();
    const entries = isDown ? this.#sorted.entriesDown(from, to) : this.#sorted.entries(from, to);
    for (const [key, { value }] of entries) yield [key, value];
  }

  #add(key: Key, value: V | null, isOwn: boolean): void {
    const change = { key, value, isOwn, place: this.#unsorted.length };
    this.#changes.set(key, change);
    this.#unsorted.push(change);
    this.bytes += key.length + rowOverheadBytes + this.#bytesOf(value);
  }

  #replace(change: Change<V>, value: V | null): void {
    this.bytes += this.#bytesOf(value) - this.#bytesOf(change.value);
    change.value = value;
  }

  #drop({ key, value, place }: Change<V>): void {
    this.#changes.delete(key);
    this.bytes -= key.length + rowOverheadBytes + this.#bytesOf(value);

    if (place === sorted) this.#sorted.delete(key);
    else this.#dropUnsorted(place);
  }

  /** The last one fills the gap. */
  #dropUnsorted(place: number): void {
    const last = this.#unsorted.pop()!;
    if (last.place === place) return;

    last.place = place;
    this.#unsorted[place] = last;
  }

  #bytesOf(value: V | null): number {
    return value === null ? 0 : this.#lengthOf(value);
  }

  #sort(): void {
    if (this.#unsorted.length === 0) return;

    for (const change of this.#unsorted) {
      change.place = sorted;
      this.#sorted.set(change.key, change);
    }
    this.#unsorted = [];
  }
}
