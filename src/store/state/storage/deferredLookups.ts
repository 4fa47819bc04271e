import type { Key } from '../../../foundation/base/index.ts';

/**
 * Keys whose value was replaced without reading the old one, while the peer was starting and others were waiting for
 * it. Finding a row costs more than everything else in a replay, and needs a disk access if the engine's file is not in
 * memory.
 *
 * Until such a key is looked up, the engine holds its old value, the figures count it, and its expiry and elements
 * still exist. So it is looked up before anything depends on those, and before a checkpoint (CELL-23).
 */
export class DeferredLookups {
  /** Whether keys may be added. */
  isOpen = false;
  readonly #keys = new Set<Key>();
  readonly #lookUp: (key: Key) => void;

  /** `lookUp` removes everything that is left of the old value. */
  constructor(lookUp: (key: Key) => void) {
    this.#lookUp = lookUp;
  }

  get isEmpty(): boolean {
    return this.#keys.size === 0;
  }

  add(key: Key): void {
    this.#keys.add(key);
  }

  has(key: Key): boolean {
    return this.#keys.has(key);
  }

  resolve(key: Key): void {
    if (this.#keys.size > 0 && this.#keys.delete(key)) this.#lookUp(key);
  }

  /** Looks up the first `keysMax` of them. */
  seeSome(keysMax: number): void {
    let left = keysMax;
    for (const key of this.#keys) {
      if (left-- <= 0) return;
      this.resolve(key);
    }
  }

  resolveAll(): void {
    if (this.#keys.size > 0) this.seeSome(this.#keys.size);
  }

  /** Looks up those of the given keys that are among them. Returns false if there are none. */
  seeAny(keys: readonly Key[]): boolean {
    const unseen = this.isEmpty ? [] : keys.filter((key) => this.#keys.has(key));
    for (const key of unseen) this.resolve(key);
    return unseen.length > 0;
  }

  clear(): void {
    this.#keys.clear();
  }
}
