import { assert } from './assert.ts';

/** Numbers per page. A page is kept as long as one entry is left on it. */
const pageSize = 64;

interface Page<V> {
  readonly number: number;
  /** Empty once the page is removed. */
  items: (V | undefined)[];
  count: number;
}

/**
 * A map with integer keys that mostly grow, for thousands of short-lived entries such as pending calls and results that
 * wait for their caller. It iterates by pages, in the order in which they were created, and within a page by number.
 *
 * A `Map` is slow for such entries. When it grows or has many deleted entries, it moves to a new table, and the old one
 * points to the new one. Once an old table has reached the old generation of the garbage collector, it keeps the next
 * one alive, and so on, each with everything that it ever held, until a full collection. So short-lived entries are
 * copied as if they were long-lived: with 800 pending calls this took four times as long as the calls.
 */
export class IntMap<V extends NonNullable<unknown>> {
  readonly #pages = new Map<number, Page<V>>();
  #size = 0;
  /** The page that was used last: consecutive numbers mostly share it. */
  #recent: Page<V> | undefined;
  /** The array of a removed page. With one entry at a time, each entry would otherwise allocate one. */
  #spare: (V | undefined)[] | undefined;

  get size(): number {
    return this.#size;
  }

  get(at: number): V | undefined {
    return this.#find(pageNumberOf(at))?.items[placeOf(at)];
  }

  has(at: number): boolean {
    return this.get(at) !== undefined;
  }

  set(at: number, value: V): void {
    assert(Number.isSafeInteger(at), 'the keys of an IntMap must be whole numbers');
    const page = this.#pageOf(pageNumberOf(at));
    if (page.items[placeOf(at)] === undefined) {
      page.count++;
      this.#size++;
    }
    page.items[placeOf(at)] = value;
  }

  /** Returns false if there was no entry. */
  delete(at: number): boolean {
    const page = this.#find(pageNumberOf(at));
    if (page?.items[placeOf(at)] === undefined) return false;

    page.items[placeOf(at)] = undefined;
    page.count--;
    this.#size--;

    // The last page stays, because the next entry mostly belongs to it.
    if (page.count === 0 && this.#size > 0) this.#remove(page);
    return true;
  }

  clear(): void {
    this.#pages.clear();
    this.#recent = undefined;
    this.#size = 0;
  }

  /** Entries may be added and deleted during the iteration. It includes new ones if their numbers are higher. */
  *[Symbol.iterator](): Generator<[number, V]> {
    for (const [number, page] of this.#pages) {
      for (let i = 0; i < page.items.length; i++) {
        const value = page.items[i];
        if (value !== undefined) yield [number * pageSize + i, value];
      }
    }
  }

  *keys(): Generator<number> {
    for (const [at] of this) yield at;
  }

  *values(): Generator<V> {
    for (const [, value] of this) yield value;
  }

  #find(number: number): Page<V> | undefined {
    if (this.#recent?.number === number) return this.#recent;
    const page = this.#pages.get(number);
    this.#recent = page ?? this.#recent;
    return page;
  }

  #remove(page: Page<V>): void {
    this.#pages.delete(page.number);
    this.#recent = undefined;
    this.#spare = page.items;
    page.items = [];
  }

  #pageOf(number: number): Page<V> {
    const known = this.#find(number);
    if (known !== undefined) return known;

    if (this.#size === 0) for (const empty of this.#pages.values()) this.#remove(empty);
    const page = { number, items: this.#spare ?? new Array<V | undefined>(pageSize).fill(undefined), count: 0 };
    this.#spare = undefined;
    this.#recent = page;
    this.#pages.set(number, page);
    return page;
  }
}

function pageNumberOf(at: number): number {
  return Math.floor(at / pageSize);
}

function placeOf(at: number): number {
  return at - Math.floor(at / pageSize) * pageSize;
}
