import { bytesOfKey, checksum, type Key } from '../../../foundation/base/index.ts';

/** V8 hashes longer strings by their length alone, so a `Map` of them takes quadratic time. */
const hashedLengthMax = 16_383;
const shortNames = -1;

/** A map by the names of elements, which may be as long as values. */
export class NameMap<V extends NonNullable<unknown>> {
  /** Long names are grouped by their checksum. */
  readonly #groups = new Map<number, Map<Key, V>>();
  #size = 0;

  constructor(entries: Iterable<readonly [Key, V]> = []) {
    for (const [name, value] of entries) this.set(name, value);
  }

  get size(): number {
    return this.#size;
  }

  get(name: Key): V | undefined {
    return this.#groups.get(groupOf(name))?.get(name);
  }

  has(name: Key): boolean {
    return this.get(name) !== undefined;
  }

  set(name: Key, value: V): void {
    const id = groupOf(name);
    const group = this.#groups.get(id) ?? new Map<Key, V>();
    if (!group.has(name)) this.#size++;
    this.#groups.set(id, group.set(name, value));
  }

  delete(name: Key): void {
    if (this.#groups.get(groupOf(name))?.delete(name)) this.#size--;
  }

  *keys(): IterableIterator<Key> {
    for (const group of this.#groups.values()) yield* group.keys();
  }

  /** The current entry may be changed or deleted during the iteration. */
  *[Symbol.iterator](): IterableIterator<readonly [Key, V]> {
    for (const group of this.#groups.values()) yield* group;
  }
}

function groupOf(name: Key): number {
  return name.length <= hashedLengthMax ? shortNames : checksum(bytesOfKey(name));
}
