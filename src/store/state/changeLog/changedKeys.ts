import {
  type ByteSlice,
  type Bytes,
  contains,
  copyBytes,
  type Key,
  must,
  type Range,
} from '../../../foundation/base/index.ts';
import { type Item, itemIn } from '../item.ts';
import type { RowChange } from './changeChunk.ts';

/** The rows of a collection: those of a key in the base backup, and the changes since. */
export interface ChangedRows {
  /** Undefined if none of the base backup is left. */
  readonly origin: Key | undefined;
  /** Undefined for a row that was removed. */
  readonly changes: Map<Key, Bytes | undefined>;
  /** The rows that the base backup does not have. They leave no trace, so a busy queue takes no memory. */
  readonly added: Set<Key>;
}

export interface ChangedKey {
  readonly key: Key;
  /** `unchanged`: only its rows were touched, which is the case for a key without any. Undefined if it is removed. */
  item: Item | undefined | 'unchanged';
  rows: ChangedRows | undefined;
}

/** The net effect of changes on the keys of a base backup. */
export class ChangedKeys {
  readonly #keys = new Map<Key, ChangedKey>();
  #cleared: Range[] = [];

  get all(): Iterable<Readonly<ChangedKey>> {
    return this.#keys.values();
  }

  /** Whether the value of a key in the base backup is no longer its value. */
  hasReplaced(key: Key): boolean {
    const known = this.#keys.get(key);
    return known === undefined ? this.#isCleared(key) : known.item !== 'unchanged';
  }

  apply(change: RowChange): void {
    switch (change.kind) {
      case 'entryEnd':
        return;
      case 'put':
        return this.#put(change.key, must(itemIn(copyOf(change.item)), 'an item of the change log is invalid'));
      case 'remove':
        return this.#put(change.key, undefined);
      case 'putElement':
        return putRow(this.#rowsOf(change.key), change.name, copyOf(change.value).bytes, change.isNew);
      case 'removeElement':
        return removeRow(this.#rowsOf(change.key), change.name);
      case 'removeElements':
        this.#find(change.key).rows = undefined;
        return;
      case 'swapElements':
        return swapRows(this.#find(change.key), this.#find(change.other));
      case 'clear':
        return this.#clear(change);
    }
  }

  #put(key: Key, item: Item | undefined): void {
    if (item?.isPlain === false) this.#find(key).item = item;
    else this.#keys.set(key, { key, item, rows: undefined });
  }

  #clear({ from, to }: Range): void {
    const range = { from, to };
    for (const key of this.#keys.keys()) if (contains(range, key)) this.#keys.delete(key);

    this.#cleared = [...this.#cleared.filter((one) => one.from !== from || one.to !== to), range];
  }

  #rowsOf(key: Key): ChangedRows {
    return (this.#find(key).rows ??= rowsFrom(undefined));
  }

  #find(key: Key): ChangedKey {
    let found = this.#keys.get(key);
    if (found === undefined) {
      found = this.#isCleared(key)
        ? { key, item: undefined, rows: undefined }
        : { key, item: 'unchanged', rows: rowsFrom(key) };
      this.#keys.set(key, found);
    }

    return found;
  }

  #isCleared(key: Key): boolean {
    return this.#cleared.some((range) => contains(range, key));
  }
}

function rowsFrom(origin: Key | undefined): ChangedRows {
  return { origin, changes: new Map(), added: new Set() };
}

function putRow({ origin, changes, added }: ChangedRows, name: Key, value: Bytes, isNew: boolean): void {
  if (isNew && origin !== undefined && !changes.has(name)) added.add(name);
  changes.set(name, value);
}

function removeRow({ origin, changes, added }: ChangedRows, name: Key): void {
  if (origin === undefined || added.delete(name)) changes.delete(name);
  else changes.set(name, undefined);
}

function swapRows(one: ChangedKey, other: ChangedKey): void {
  const { rows } = one;
  one.rows = other.rows;
  other.rows = rows;
}

/** A view would keep its whole chunk in memory. */
function copyOf({ bytes, at, end }: ByteSlice): ByteSlice {
  return { bytes: copyBytes(bytes.subarray(at, end)), at: 0, end: end - at };
}
