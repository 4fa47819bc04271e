import {
  assert,
  type Bytes,
  contains,
  intersection,
  type Key,
  keyAfter,
  type Range,
  userKeyBytesMax,
} from '../../../foundation/base/index.ts';
import type { Row, Scan } from '../../../foundation/world/index.ts';
import {
  bytesPerRowWork,
  missingKeyBytesMax,
  missingKeysMax,
  passedMin,
  rowCacheBytesMax,
  rowCacheKept,
  rowCachesBytesMax,
  rowOverheadBytes,
  rowWriteWork,
  tableFirstPageRows,
  tablePageBytesMax,
  tablePageRowsMax,
} from '../limits.ts';
import type { CellRow } from './cellRow.ts';
import { DeletedRanges } from './deletedRanges.ts';
import { Memtable } from './memtable.ts';
import type { RowReader } from './rowSlots.ts';

/** How the values of a table are encoded in its rows. */
export interface RowCodec<V> {
  /** The bytes of the row. Called at a checkpoint. */
  encode(value: V): Bytes;
  /** The value of a row, or undefined if the bytes are invalid. They may be a view of a larger buffer. */
  decode(bytes: Bytes): V | undefined;
  lengthOf(value: V): number;
}

interface TableOptions<V> {
  readonly storage: RowReader;
  readonly prefix: Key;
  /** The initial range of keys. */
  readonly range: Range;
  readonly codec: RowCodec<V>;
  /** Called when a row is damaged. From then on the answers of the table are invalid. */
  readonly onDamage: () => void;
}

/**
 * An ordered table that may be larger than memory. It has three layers: the changes since the last checkpoint, the
 * changes being committed, and the engine. The newest layer that knows a key wins.
 */
export class Table<V> {
  readonly #options: TableOptions<V>;
  /** The current range of keys. */
  #range: Range;
  #changes: Memtable<V>;
  #frozen: Memtable<V> | undefined;
  /**
   * The changes that the last checkpoint has written. The engine has them too, but keys that are written often are read
   * again soon.
   */
  #written: Memtable<V> | undefined;
  readonly #deletedRanges = new DeletedRanges();
  /** Rows that were read from the engine and not changed since, the oldest first. */
  readonly #cache = new Map<Key, V>();
  #cacheBytes = 0;
  /** Keys that the engine lacks. Scripts look for the same missing keys again and again. */
  readonly #missing = new Set<Key>();
  /** The work so far, for the budget of scripts. The unit is the read of one short row. */
  work = 0;

  constructor(options: TableOptions<V>) {
    this.#options = options;
    this.#range = options.range;
    this.#changes = new Memtable(options.codec.lengthOf);
  }

  /** Bytes of memory used by changes that are not in the engine yet. */
  get pendingBytes(): number {
    return this.#changes.bytes + (this.#frozen?.bytes ?? 0);
  }

  get(key: Key): V | undefined {
    this.work++;
    const changed = this.#changes.get(key);
    if (changed !== undefined) return changed ?? undefined;
    if (this.#changes.hides(key)) return undefined;

    if (this.#frozen !== undefined) {
      const frozen = this.#frozen.get(key);
      if (frozen !== undefined) return frozen ?? undefined;
      if (this.#frozen.hides(key)) return undefined;
    }

    // A user may ask for a key that is too long, and the rows of the system's records may be on the same disk.
    if (key.length > userKeyBytesMax && !contains(this.#range, key)) return undefined;
    return this.#written?.get(key) ?? this.#cache.get(key) ?? this.#fetch(key);
  }

  /**
   * Whether `get` may find the key without the engine. During a commit it is not known what the engine will have, so
   * the answer is true.
   */
  knows(key: Key): boolean {
    return (
      this.#changes.isCleared ||
      this.#changes.get(key) !== undefined ||
      this.#frozen !== undefined ||
      this.#written?.get(key) != null ||
      this.#cache.has(key)
    );
  }

  /**
   * The value that the engine has for a key that was changed since. It is not cached, because it is not the current
   * value.
   */
  beneath(key: Key): V | undefined {
    return this.#read(key);
  }

  /** `isNew`: `get` finds nothing. If the key is deleted again before the next checkpoint, no trace is left. */
  set(key: Key, value: V, isNew = false): void {
    assert(contains(this.#range, key), () => `the key ${JSON.stringify(key)} is outside the range of the cell`);
    this.#dropCached(key);
    this.work += rowWriteWork + this.#options.codec.lengthOf(value) / bytesPerRowWork;
    this.#deletedRanges.onInsert(key);
    this.#changes.set(key, value, isNew);
  }

  delete(key: Key): void {
    this.#dropCached(key);
    this.work += rowWriteWork;
    this.#deletedRanges.onDelete(key);
    this.#changes.delete(key);
  }

  clear(): void {
    this.#deletedRanges.forget();
    this.#changes.clear();
    this.#written = undefined;
    this.#clearCache();
  }

  /**
   * Removes all keys of a range without reading them from the engine. Later ranges, also those of `entries` and splits,
   * must not cross its borders. Returns a function that reverts it before the next freeze.
   */
  clearRange(range: Range): () => void {
    const revert = this.#changes.clearRange(range);
    return () => {
      revert();
      this.#deletedRanges.forget();
    };
  }

  /** Drops everything in memory. The engine has the current content for this range. */
  forget(range: Range): void {
    this.#range = range;
    this.#deletedRanges.forget();
    this.#changes = new Memtable(this.#options.codec.lengthOf);
    this.#frozen = undefined;
    this.#written = undefined;
    this.#clearCache();
  }

  /**
   * The keys of the range, in ascending or descending order. Change nothing during the iteration. `expectedRows`: how
   * many the caller will probably take.
   */
  *entries(range: Range, isDown = false, expectedRows = tableFirstPageRows): IterableIterator<readonly [Key, V]> {
    const wanted = intersection(range, this.#range);
    if (wanted === undefined) return;

    const within = this.#deletedRanges.behind(wanted, isDown);
    if (within === undefined) return;

    const layers = this.#layers(within, isDown, expectedRows);
    const heads = layers.map((layer) => layer.next());
    /** Removed keys before the first existing one. */
    let passed: number | undefined = within === wanted ? 0 : passedMin;

    for (;;) {
      const top = firstHead(heads, isDown);
      const key = top?.[0];
      for (let i = 0; i < heads.length; i++) {
        const head = heads[i]!;
        if (!head.done && head.value[0] === key) heads[i] = layers[i]!.next();
      }

      const value = top?.[1];
      if (value === null && passed !== undefined) passed++;
      if (value === null) continue;

      if (passed !== undefined && passed >= passedMin) this.#remember(wanted, key, isDown);
      passed = undefined;
      if (key === undefined || value === undefined) return;

      this.work += 1 + this.#options.codec.lengthOf(value) / bytesPerRowWork;
      yield [key, value];
    }
  }

  /** `first` is the first existing key of the range in reading order, or undefined if the range is empty. */
  #remember({ from, to }: Range, first: Key | undefined, isDown: boolean): void {
    if (isDown) this.#deletedRanges.found(first === undefined ? from : keyAfter(first), to);
    else this.#deletedRanges.found(from, first ?? to);
  }

  /**
   * Limits this table to the keys below `from`. Changes of the other keys that may not be in the engine are added to
   * the rows and ranges of a commit, so that the engine then has all of them for another cell.
   */
  splitAt(from: Key, clear: Range[], rows: CellRow[]): void {
    const { prefix, codec } = this.#options;
    const given: Range = { from, to: this.#range.to };
    const frozen = this.#frozen;
    const isCleared = this.#changes.isCleared;
    if (isCleared || frozen?.isCleared) clear.push(rowRange(prefix, given));
    for (const layer of [frozen, this.#changes])
      for (const [, range] of layer?.clearedRanges.entries(from, given.to) ?? []) clear.push(rowRange(prefix, range));

    const latest = new Map<Key, V | null>();
    // Changes that are being committed stay here too: they reach the engine before these rows. An earlier split may
    // have handed some of them to another cell that has newer versions, so only this range is included.
    for (const { key, value } of frozen?.changes ?? [])
      if (contains(given, key) && !this.#changes.hides(key)) latest.set(key, value);
    for (const { key, value } of this.#changes.takeFrom(from)) latest.set(key, value);
    for (const [key, value] of latest)
      rows.push({ key: prefix + key, value: value === null ? undefined : codec.encode(value) });
    this.#written = undefined;
    for (const key of [...this.#cache.keys()]) if (key >= from) this.#dropCached(key);
    this.#range = { from: this.#range.from, to: from };
  }

  /** Freezes the changes and returns them as rows and ranges for one commit. */
  freeze(clear: Range[], rows: CellRow[]): void {
    assert(this.#frozen === undefined, 'a checkpoint is begun before the last one is committed');
    const { prefix, codec } = this.#options;
    const frozen = this.#changes;
    this.#frozen = frozen;
    this.#changes = new Memtable(codec.lengthOf);
    if (frozen.isCleared) clear.push(rowRange(prefix, this.#range));
    for (const [, range] of frozen.clearedRanges.entries()) clear.push(rowRange(prefix, range));

    for (const { key, value } of frozen.changes) {
      rows.push({ key: prefix + key, value: value === null ? undefined : codec.encode(value) });
    }
  }

  committed(): void {
    // The cache may hold rows of the ranges that the engine has just cleared.
    if (this.#frozen !== undefined && this.#frozen.clearedRanges.size > 0) this.#clearCache();
    this.#missing.clear();
    this.#written = this.#frozen;
    this.#frozen = undefined;
    // There may be more cells now than when these rows were read.
    this.#dropOldest();
  }

  #layers(range: Range, isDown: boolean, expectedRows: number): Iterator<readonly [Key, V | null]>[] {
    const layers: Iterator<readonly [Key, V | null]>[] = [this.#changes.entries(range.from, range.to, isDown)];
    if (this.#changes.hides(range.from)) return layers;

    if (this.#frozen !== undefined) {
      layers.push(this.#frozen.entries(range.from, range.to, isDown));
      if (this.#frozen.hides(range.from)) return layers;
    }

    layers.push(this.#engineEntries(range, isDown, expectedRows));
    return layers;
  }

  *#engineEntries(range: Range, isDown: boolean, expectedRows: number): IterableIterator<readonly [Key, V]> {
    const { storage, prefix, codec, onDamage } = this.#options;
    let rest: Range | undefined = rowRange(prefix, range);
    // A read of just the first row should not pay for a large page, so pages grow.
    for (let rows = expectedRows; rest !== undefined; rows *= 4) {
      const limit = { rowsMax: Math.min(rows, tablePageRowsMax), bytesMax: tablePageBytesMax };
      const page: Scan | 'damaged' = isDown ? storage.scanDown(rest, limit) : storage.scan(rest, limit);
      if (page === 'damaged') return onDamage();

      for (const row of page.rows) {
        const value = codec.decode(row.value);
        if (value === undefined) return onDamage();
        yield [row.key.slice(prefix.length), value];
      }

      const last: Row | undefined = page.rows.at(-1);
      if (!page.more || last === undefined) return;
      rest = isDown ? { from: rest.from, to: last.key } : { from: `${last.key}\0`, to: rest.to };
    }
  }

  #read(key: Key): V | undefined {
    const { storage, prefix, codec, onDamage } = this.#options;
    const bytes = storage.get(prefix + key);
    if (bytes === undefined) return undefined;
    const value = bytes === 'damaged' ? undefined : codec.decode(bytes);
    if (value === undefined) onDamage();
    return value;
  }

  #fetch(key: Key): V | undefined {
    if (this.#missing.has(key)) return undefined;

    const value = this.#read(key);
    if (value === undefined) {
      if (this.#missing.size === missingKeysMax) this.#missing.clear();
      if (key.length <= missingKeyBytesMax) this.#missing.add(key);
      return undefined;
    }

    this.#cacheBytes += this.#cachedBytes(key, value);
    this.#cache.set(key, value);
    this.#dropOldest();
    return value;
  }

  #dropOldest(): void {
    const bytesMax = cacheBytesMaxOf(this.#options.storage);
    if (this.#cacheBytes <= bytesMax) return;
    // Finding the oldest entry takes longer the more entries were removed before it, so many are removed at once.
    for (const key of this.#cache.keys()) {
      if (this.#cacheBytes <= bytesMax * rowCacheKept) return;
      this.#dropCached(key);
    }
  }

  #dropCached(key: Key): void {
    if (this.#cache.size === 0) return;
    const value = this.#cache.get(key);
    if (value === undefined) return;
    this.#cacheBytes -= this.#cachedBytes(key, value);
    this.#cache.delete(key);
  }

  #clearCache(): void {
    this.#cache.clear();
    this.#missing.clear();
    this.#cacheBytes = 0;
  }

  #cachedBytes(key: Key, value: V): number {
    return key.length + this.#options.codec.lengthOf(value) + rowOverheadBytes;
  }
}

/** The size of one cache of a cell. */
export function cacheBytesMaxOf({ cells = 1 }: RowReader): number {
  return Math.min(rowCacheBytesMax, rowCachesBytesMax / cells);
}

/** The rows for a range of keys with a prefix. The last byte of the prefix must be below 255. */
export function rowRange(prefix: Key, range: Range): Range {
  if (range.to !== undefined) return { from: prefix + range.from, to: prefix + range.to };
  const last = prefix.charCodeAt(prefix.length - 1);
  return { from: prefix + range.from, to: prefix.slice(0, -1) + String.fromCharCode(last + 1) };
}

/** The entry that comes first among the layers. If several layers have the same key, the newest layer wins. */
function firstHead<V>(
  heads: readonly IteratorResult<readonly [Key, V | null]>[],
  isDown: boolean,
): readonly [Key, V | null] | undefined {
  let first: readonly [Key, V | null] | undefined;
  for (const head of heads) {
    if (head.done) continue;
    if (first === undefined || (isDown ? head.value[0] > first[0] : head.value[0] < first[0])) first = head.value;
  }
  return first;
}
