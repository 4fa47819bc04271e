import { type Bytes, bytesOfKey, type Key, keyOfBytes } from '../../../foundation/base/index.ts';
import type { CellRow } from '../storage/cellRow.ts';

/**
 * The home of a collection is the key under which its element rows are stored. That is its own key, until a rename
 * swaps the homes of two keys. So homes are a permutation of the keys of a cell (COL-5).
 */
export class Homes {
  /** The home of each key that is not its own home, and the reverse. */
  readonly #homes = new Map<Key, Key>();
  readonly #owners = new Map<Key, Key>();
  /** The keys whose rows the next checkpoint must write. */
  readonly #changed = new Set<Key>();

  get size(): number {
    return this.#homes.size;
  }

  /** The keys that are not their own home. They are sorted, so that all replicas handle them in the same order. */
  get displaced(): Key[] {
    return [...this.#homes.keys()].sort();
  }

  of(owner: Key): Key {
    return this.#homes.size === 0 ? owner : (this.#homes.get(owner) ?? owner);
  }

  ownerOf(home: Key): Key {
    return this.#owners.get(home) ?? home;
  }

  swap(one: Key, other: Key): void {
    const home = this.of(one);
    this.#assign(one, this.of(other));
    this.#assign(other, home);
  }

  /** Makes each key from this one on its own home. No other key may have its home among them. */
  resetFrom(from: Key): void {
    for (const owner of this.displaced) if (owner >= from) this.#assign(owner, owner);
  }

  /** The rows of the keys from this one on, for another cell that takes them over. */
  rows(prefix: Key, from: Key): CellRow[] {
    return this.displaced.filter((owner) => owner >= from).map((owner) => this.#rowOf(prefix, owner));
  }

  freeze(prefix: Key, rows: CellRow[]): void {
    for (const owner of this.#changed) rows.push(this.#rowOf(prefix, owner));
    this.#changed.clear();
  }

  /** Drops everything in memory, before the rows of a checkpoint are restored. */
  clear(): void {
    this.#homes.clear();
    this.#owners.clear();
    this.#changed.clear();
  }

  restore(owner: Key, row: Bytes): boolean {
    this.#assign(owner, keyOfBytes(row));
    this.#changed.delete(owner);
    return true;
  }

  #rowOf(prefix: Key, owner: Key): CellRow {
    const home = this.#homes.get(owner);
    return { key: prefix + owner, value: home === undefined ? undefined : bytesOfKey(home) };
  }

  #assign(owner: Key, home: Key): void {
    this.#changed.add(owner);
    if (owner === home) {
      this.#homes.delete(owner);
      this.#owners.delete(home);
    } else {
      this.#homes.set(owner, home);
      this.#owners.set(home, owner);
    }
  }
}
