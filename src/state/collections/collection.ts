import {
  type Bytes,
  bytesOfKey,
  checksum,
  copyBytes,
  emptyBytes,
  type Key,
  prefixRange,
  type Range,
} from '../../base/index.ts';
import {
  type CollectionHead,
  type CollectionKind,
  type Element,
  spelledScore,
  streamRowPrefixes,
  type ValueKind,
} from '../../command/index.ts';
import { type Item, noExpiry } from '../item.ts';
import { levelWithBulkRemoval } from '../levels.ts';
import { bulkRemovalRowsMin } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { orderPrefix } from './elements.ts';

const empty: CollectionHead = { count: 0, bytes: 0, first: 0 };
/**
 * Rows of named elements begin with a checksum of the name. So their order looks random, and positions in it are
 * numbers.
 */
const placeLength = 4;
/** Rows of members of a sorted set begin with this. For the others see `orderPrefix`. */
const memberPrefix: Key = 'm';

/** A collection of a cell, during one command that reads or changes it. */
export class Collection {
  readonly #data: StateData;
  readonly #key: Key;
  readonly #kind: CollectionKind;
  readonly #prefix: Key;
  /** The result of `find` for the key. */
  readonly #old: Item | undefined;
  readonly #expiresAtMs: number;
  #count: number;
  #bytes: number;
  first: number;
  #isChanged = false;

  private constructor(data: StateData, key: Key, kind: CollectionKind, old: Item | undefined, isLive: boolean) {
    this.#data = data;
    this.#key = key;
    this.#kind = kind;
    this.#prefix = prefixOf(kind);
    this.#old = old;

    const { count, bytes, first } = isLive ? old!.collectionHeader : empty;
    this.#count = count;
    this.#bytes = bytes;
    this.first = first;
    this.#expiresAtMs = isLive ? old!.expiresAtMs : noExpiry;
  }

  /** The collection at a key, which may be empty. Undefined if the key holds another type. */
  static of(data: StateData, key: Key, kind: CollectionKind): Collection | undefined {
    const old = data.find(key);
    const isLive = old !== undefined && data.isLive(old);
    return isLive && old.kind !== kind ? undefined : new Collection(data, key, kind, old, isLive);
  }

  get count(): number {
    return this.#count;
  }

  get(row: Key): Bytes | undefined {
    return this.#count === 0 ? undefined : this.#data.elements.get(this.#key, this.#prefix + row);
  }

  /** The rows of a range, in ascending or descending order. Change nothing during the iteration. */
  *rows(range: Range, isDown = false): IterableIterator<readonly [Key, Bytes]> {
    if (this.#count > 0) yield* this.#entries(this.#prefix, range, isDown);
  }

  /** Writes a row. Returns true if it is new. */
  set(row: Key, value: Bytes): boolean {
    this.#beginChange();
    const old = this.get(row);
    if (old === undefined) this.#count++;
    this.#bytes += old === undefined ? row.length + value.length : value.length - old.length;
    this.#data.elements.set(this.#key, this.#prefix + row, copyBytes(value), old === undefined);
    return old === undefined;
  }

  /** Removes a row. Returns false if there is none. */
  delete(row: Key): boolean {
    const old = this.get(row);
    if (old === undefined) return false;

    this.#beginChange();
    this.#count--;
    this.#bytes -= row.length + old.length;
    this.#data.elements.delete(this.#key, this.#prefix + row);
    return true;
  }

  /** Removes all elements in bulk, if there are many and the feature level allows it. Returns false otherwise. */
  tryRemoveAll(): boolean {
    if (this.#count < bulkRemovalRowsMin || this.#data.level < levelWithBulkRemoval) return false;
    this.#beginChange();
    this.#data.elements.clearOf(this.#key);
    this.#count = 0;
    this.#bytes = 0;
    return true;
  }

  /** The rows that define the order of a sorted set, ascending or descending. Change nothing during the iteration. */
  *ordered(range: Range, isDown = false): IterableIterator<Key> {
    if (this.#count > 0) yield* this.#data.elements.ordered(this.#key, range, isDown);
  }

  /** These rows are not elements but an index. Every change of a member changes both. */
  addToOrder(row: Key): void {
    this.#bytes += row.length;
    this.#data.elements.set(this.#key, orderPrefix + row, emptyBytes, true);
  }

  dropFromOrder(row: Key): void {
    this.#bytes -= row.length;
    this.#data.elements.delete(this.#key, orderPrefix + row);
  }

  /** Updates the collection's head in the row of the key. Every change must end with this call. */
  close(): void {
    if (!this.#isChanged) return;
    const head = { count: this.#count, bytes: this.#bytes, first: this.first };
    if (this.#count === 0) this.#data.remove(this.#key, this.#old, false);
    else this.#data.putHead(this.#key, this.#old, this.#kind, head, this.#expiresAtMs);
  }

  *#entries(prefix: Key, { from, to }: Range, isDown: boolean): IterableIterator<readonly [Key, Bytes]> {
    const within = { from: prefix + from, to: to === undefined ? prefixRange(prefix).to : prefix + to };
    for (const [row, value] of this.#data.elements.entries(this.#key, within, isDown))
      yield [row.slice(prefix.length), value];
  }

  /** Elements of an expired collection that are not removed yet must not reappear. */
  #beginChange(): void {
    if (this.#isChanged) return;
    this.#isChanged = true;
    if (this.#count === 0 && this.#old?.isPlain === false) this.#data.elements.clearOf(this.#key);
  }
}

export function rowOfName(name: Key): Key {
  return spelledPlace(checksum(bytesOfKey(name))) + name;
}

export function nameOfRow(row: Key): Key {
  return row.slice(placeLength);
}

/** The position of a row among all rows: a 32-bit number. */
export function placeOfRow(row: Key): number {
  let place = 0;
  for (let i = 0; i < placeLength; i++) place = place * 0x100 + row.charCodeAt(i);
  return place;
}

/** The rows from a position on. */
export function fromPlace(place: number): Range {
  return { from: spelledPlace(place), to: undefined };
}

export function elementOf([row, value]: readonly [Key, Bytes]): Element {
  return { name: nameOfRow(row), value };
}

/** The element that a row contains. Undefined for a row that only belongs to the index. */
export function elementIn(kind: ValueKind, row: Key, value: Bytes): Element | undefined {
  if (kind === 'list') return { name: '', value };
  if (kind === 'stream') return row.startsWith(streamRowPrefixes.owned) ? undefined : { name: row, value };
  const prefix = prefixOf(kind);
  return row.startsWith(prefix) ? elementOf([row.slice(prefix.length), value]) : undefined;
}

/** The longest row key that an element needs, given the row key of its name. */
export function longestRow(kind: ValueKind, row: Key): Key {
  return kind === 'sortedSet' ? orderPrefix + spelledScore(0) + nameOfRow(row) : row;
}

function prefixOf(kind: ValueKind): Key {
  return kind === 'sortedSet' ? memberPrefix : '';
}

function spelledPlace(place: number): Key {
  return String.fromCharCode((place >>> 24) & 0xff, (place >>> 16) & 0xff, (place >>> 8) & 0xff, place & 0xff);
}
