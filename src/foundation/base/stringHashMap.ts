/** Initial number of buckets, always a power of two. */
const placesMin = 64;

interface Entry<V> {
  readonly key: string;
  value: V;
  next: Entry<V> | undefined;
}

/**
 * A map with string keys, for thousands of short-lived entries: transactions, locks, rows that were read. A `Map` is
 * slow for such entries, see `IntMap`. The order of iteration is arbitrary, but the same for the same steps.
 */
export class StringHashMap<V extends NonNullable<unknown>> {
  #places = new Array<Entry<V> | undefined>(placesMin).fill(undefined);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(key: string): V | undefined {
    let entry = this.#places[placeOf(key, this.#places.length)];
    while (entry !== undefined && entry.key !== key) entry = entry.next;
    return entry?.value;
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  /** Returns the previous value. */
  set(key: string, value: V): V | undefined {
    const place = placeOf(key, this.#places.length);
    const first = this.#places[place];
    let entry = first;
    while (entry !== undefined && entry.key !== key) entry = entry.next;

    if (entry !== undefined) {
      const before = entry.value;
      entry.value = value;
      return before;
    }

    this.#places[place] = { key, value, next: first };
    this.#size++;
    if (this.#size > this.#places.length) this.#resize(2 * this.#places.length);
    return undefined;
  }

  /** Returns false if there was no entry. */
  delete(key: string): boolean {
    const place = placeOf(key, this.#places.length);
    let before: Entry<V> | undefined;
    let entry = this.#places[place];
    while (entry !== undefined && entry.key !== key) {
      before = entry;
      entry = entry.next;
    }

    if (entry === undefined) return false;

    if (before === undefined) this.#places[place] = entry.next;
    else before.next = entry.next;
    this.#size--;
    return true;
  }

  clear(): void {
    this.#places = new Array<Entry<V> | undefined>(placesMin).fill(undefined);
    this.#size = 0;
  }

  /** The current entry may be deleted during the iteration. */
  *[Symbol.iterator](): Generator<[string, V]> {
    for (const first of this.#places) {
      let entry = first;
      while (entry !== undefined) {
        const { key, value, next }: Entry<V> = entry;
        yield [key, value];
        entry = next;
      }
    }
  }

  *keys(): Generator<string> {
    for (const [key] of this) yield key;
  }

  *values(): Generator<V> {
    for (const [, value] of this) yield value;
  }

  #resize(places: number): void {
    const old = this.#places;
    this.#places = new Array<Entry<V> | undefined>(places).fill(undefined);
    for (const first of old) {
      let entry = first;
      while (entry !== undefined) {
        const { next }: Entry<V> = entry;
        const place = placeOf(entry.key, places);
        entry.next = this.#places[place];
        this.#places[place] = entry;
        entry = next;
      }
    }
  }
}

/** Hashes only the last 16 characters: most names differ at their ends. */
function placeOf(key: string, places: number): number {
  let hash = key.length;
  for (let at = key.length - 1, first = Math.max(0, at - 15); at >= first; at--) {
    hash = (Math.imul(hash, 31) + key.charCodeAt(at)) | 0;
  }
  return (hash ^ (hash >>> 15)) & (places - 1);
}
