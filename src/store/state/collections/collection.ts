import {
  assert,
  type Bytes,
  copyBytes,
  fullRange,
  type Key,
  levelFor,
  type Range,
} from '../../../foundation/base/index.ts';
import type { CollectionHead, CollectionKind, Element, ExpiringFields, ValueKind } from '../../command/index.ts';
import { expiryRowsFrom, isAmongExpiryRows } from '../hashes/expiryRows.ts';
import { type Item, noExpiry } from '../item.ts';
import {
  bulkRemovalRowsMin,
  elementKeyBytesMax,
  inlineNameBytesMax,
  loadedByMissMax,
  loadedByScanMax,
  loadedBytesMax,
  rewrittenBytesMax,
} from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { contentOf, digestRowOf, elementOf, isNamed, prefixOf, rowOfName, valueIn } from './namedRows.ts';

const empty: CollectionHead = { count: 0, bytes: 0, first: 0, expiring: undefined };
/** The field `first` in the head of a set or hash that was created without legacy rows. */
const noLegacyRows = 1;

/** Whether a collection may have rows from before feature level 6: order rows, or long names in row keys. */
export function hasLegacyRows(kind: ValueKind, { count, first }: CollectionHead): boolean {
  if (kind === 'sortedSet') return first < count;
  return isNamed(kind) && count > 0 && first !== noLegacyRows;
}

/** A collection of a cell, during one command that reads or changes it. See docs/internals/collections.md. */
export class Collection {
  readonly kind: CollectionKind;
  /** Whether changes must be those of the versions before feature level 6 (UP-3). */
  readonly writesLegacyRows: boolean;
  /** See `CollectionHead`. */
  first: number;
  expiring: ExpiringFields | undefined;
  readonly #data: StateData;
  readonly #key: Key;
  readonly #prefix: Key;
  /** The result of `find` for the key. */
  readonly #old: Item | undefined;
  readonly #expiresAtMs: number;
  readonly #hadLegacyRows: boolean;
  #count: number;
  #bytes: number;
  #isChanged = false;
  /** A command often looks an element up and then writes it. */
  #lastRead: { readonly row: Key; readonly content: Bytes | undefined } | undefined;
  #lastDigest: { readonly name: Key; readonly row: Key } | undefined;

  protected constructor(data: StateData, key: Key, kind: CollectionKind, old: Item | undefined, isLive: boolean) {
    this.#data = data;
    this.#key = key;
    this.kind = kind;
    this.#prefix = prefixOf(kind);
    this.#old = old;

    const head = isLive ? old!.collectionHeader : empty;
    this.#count = head.count;
    this.#bytes = head.bytes;
    this.expiring = head.expiring;
    this.#expiresAtMs = isLive ? old!.expiresAtMs : noExpiry;
    this.#hadLegacyRows = hasLegacyRows(kind, head);

    // A script over several cells may run at a peer that has not heard of the cell's level yet.
    const hasNewRows = isNamed(kind) && head.first > 0;
    this.writesLegacyRows = data.level < levelFor.largeCollections && !hasNewRows;

    const isNewTable = !isLive && (kind === 'set' || kind === 'hash');
    this.first = isNewTable && !this.writesLegacyRows ? noLegacyRows : head.first;
  }

  /** The collection at a key, which may be empty. Undefined if the key holds another type. */
  static of(data: StateData, key: Key, kind: CollectionKind): Collection | undefined {
    const old = data.find(key);
    const isLive = old !== undefined && data.isLive(old);
    return isLive && old.kind !== kind ? undefined : new Collection(data, key, kind, old, isLive);
  }

  /** An empty collection in place of the value of a key. At least one element must be added. */
  static replacing(data: StateData, key: Key, kind: CollectionKind): Collection {
    data.vacate(key);
    return new Collection(data, key, kind, undefined, false);
  }

  get count(): number {
    return this.#count;
  }

  get isDamaged(): boolean {
    return this.#data.isDamaged;
  }

  get isChanged(): boolean {
    return this.#isChanged;
  }

  /** The row that has the element with this name, or that would get it. */
  rowOf(name: Key): Key {
    if (this.expiring !== undefined && isAmongExpiryRows(name)) return digestRowOf(name);
    if (name.length <= inlineNameBytesMax) return rowOfName(name);

    const mayBeInline = this.#hadLegacyRows && name.length < elementKeyBytesMax;
    if (mayBeInline && this.get(rowOfName(name)) !== undefined) return rowOfName(name);

    if (this.#lastDigest?.name !== name) this.#lastDigest = { name, row: digestRowOf(name) };
    const { row } = this.#lastDigest;
    return this.writesLegacyRows && this.get(row) === undefined ? rowOfName(name) : row;
  }

  /** The value of the element with this name. */
  lookUp(name: Key): Bytes | undefined {
    const row = this.rowOf(name);
    const content = this.get(row);
    return content && valueIn(row, content);
  }

  /** Writes the element with this name. Returns true if it is new. */
  put(name: Key, value: Bytes, row = this.rowOf(name)): boolean {
    return this.#write(row, this.get(row), contentOf(row, name, value));
  }

  /** Like `put`, but an existing element is left as it is. */
  putIfAbsent(name: Key, value: Bytes, row = this.rowOf(name)): boolean {
    return this.get(row) === undefined && this.#write(row, undefined, contentOf(row, name, value));
  }

  /** All named elements. Change nothing during the iteration. */
  *elements(): IterableIterator<Element> {
    for (const entry of this.rows(fullRange)) yield elementOf(entry);
  }

  get(row: Key): Bytes | undefined {
    if (this.#count === 0) return undefined;
    if (this.#lastRead?.row !== row)
      this.#lastRead = { row, content: this.#data.elements.get(this.#key, this.#prefix + row) };

    if (this.#lastRead.content === undefined) this.#loadIfAtMost(loadedByMissMax);
    return this.#lastRead.content;
  }

  /** The rows of a range, in ascending or descending order. Change nothing during the iteration. */
  rows(range: Range, isDown = false, prefix = this.#prefix): Iterable<readonly [Key, Bytes]> {
    if (this.#count === 0) return [];

    this.#loadIfAtMost(loadedByScanMax);
    const endsEarly = this.expiring !== undefined && prefix === this.#prefix && range.to === undefined;
    return this.#data.elements.entries(this.#key, endsEarly ? { ...range, to: expiryRowsFrom } : range, isDown, prefix);
  }

  #loadIfAtMost(countMax: number): void {
    if (this.#count <= countMax && this.#bytes <= loadedBytesMax) this.#data.elements.load(this.#key, this.kind);
  }

  /** Declares that this is a list or a stream whose rows will all be read sooner or later. */
  loadIfRoom(): void {
    this.#data.elements.loadQueue(this.#key, this.#count, this.#bytes);
  }

  /** Writes a row. Returns true if it is new. */
  set(row: Key, value: Bytes): boolean {
    return this.#write(row, this.get(row), copyBytes(value));
  }

  /** Writes a row that does not exist, which saves a read. */
  add(row: Key, value: Bytes): void {
    this.#write(row, undefined, copyBytes(value));
  }

  /** Removes a row. Returns false if there is none. A caller that knows the length of its value saves a read. */
  delete(row: Key, length = this.get(row)?.length): boolean {
    if (length !== undefined) this.#delete(row, length, undefined);
    return length !== undefined;
  }

  /** Removes the rows that a scan returns. Their values may not fit in memory together. */
  deleteAll(rows: Iterable<readonly [Key, Bytes]>): void {
    const { isInTrial } = this.#data;
    const found: { row: Key; length: number; content: Bytes | undefined }[] = [];

    // A trial keeps them anyway.
    for (const [row, content] of rows)
      found.push({ row, length: content.length, content: isInTrial ? content : undefined });
    for (const { row, length, content } of found) this.#delete(row, length, content);
  }

  #delete(row: Key, length: number, content: Bytes | undefined): void {
    this.#beginChange();
    this.#lastRead = undefined;
    this.#count--;
    this.#bytes -= row.length + length;
    this.#data.elements.delete(this.#key, this.#prefix + row, content);
  }

  /** Removes all elements in bulk, if there are many and the feature level allows it. Returns false otherwise. */
  tryRemoveAll(): boolean {
    if (this.#count < bulkRemovalRowsMin || this.#data.level < levelFor.bulkRemoval) return false;
    this.#beginChange();
    this.#data.elements.clearOf(this.#key);
    this.#count = 0;
    this.#bytes = 0;
    return true;
  }

  /** Removes all rows in bulk, and writes `keptCount` of them again. Returns false if that would not be faster. */
  tryKeepOnly(keptCount: number, kept: Iterable<readonly [Key, Bytes]>): boolean {
    if (this.writesLegacyRows || this.#count < Math.max(bulkRemovalRowsMin, 4 * keptCount)) return false;

    const rows: (readonly [Key, Bytes])[] = [];
    let bytes = 0;
    for (const row of kept) {
      bytes += this.#key.length + row[0].length + row[1].length;
      if (bytes > rewrittenBytesMax) return false;
      rows.push(row);
    }

    if (!this.tryRemoveAll()) return false;
    for (const [row, value] of rows) this.#write(row, undefined, value);
    return true;
  }

  /** Reads a row of an index. These rows have a prefix of their own, and do not count as elements. */
  getIndex(prefix: Key, row: Key): Bytes | undefined {
    return this.#data.elements.get(this.#key, prefix + row);
  }

  /** Replaces the content `old` of such a row, without a copy. Undefined means that there is no row. */
  setIndex(prefix: Key, row: Key, old: Bytes | undefined, value: Bytes | undefined): void {
    this.#beginChange();
    if (old !== undefined) this.#bytes -= row.length + old.length;
    if (value === undefined) return this.#data.elements.delete(this.#key, prefix + row);

    this.#bytes += row.length + value.length;
    this.#data.elements.set(this.#key, prefix + row, value, old === undefined);
  }

  /** Called when a row is missing that another one refers to. A damaged state is discarded after the command. */
  onMissingRow(): void {
    assert(this.#data.isDamaged, 'COL-2: a collection refers to a row that does not exist');
  }

  /** Updates the collection's head in the row of the key. Every change must end with this call. */
  close(expiresAtMs = this.#expiresAtMs): void {
    if (!this.#isChanged || this.#data.isDamaged) return;
    const head = { count: this.#count, bytes: this.#bytes, first: this.first, expiring: this.expiring };
    if (this.#count === 0) this.#data.remove(this.#key, this.#old, false);
    else this.#data.putHead(this.#key, this.#old, this.kind, head, expiresAtMs);
  }

  #write(row: Key, old: Bytes | undefined, content: Bytes): boolean {
    this.#beginChange();
    this.#lastRead = undefined;
    if (old === undefined) this.#count++;
    this.#bytes += old === undefined ? row.length + content.length : content.length - old.length;
    this.#data.elements.set(this.#key, this.#prefix + row, content, old === undefined);
    return old === undefined;
  }

  /** Elements of an expired collection that are not removed yet must not reappear. */
  #beginChange(): void {
    if (this.#isChanged) return;
    this.#isChanged = true;
    if (this.#count > 0) return;

    if (this.#old?.isPlain === false) this.#data.elements.clearOf(this.#key);
    this.#data.elements.admitEmpty(this.#key, this.kind);
  }
}
