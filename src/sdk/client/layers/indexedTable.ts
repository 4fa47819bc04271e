import { type Result, success } from '../../../foundation/base/index.ts';
import { json, type Store, type StoreError, type StoreView, type Transaction, type Tuple, tupleKey } from '../index.ts';

/** A row that was found through an index. */
export interface IndexedEntry<V> {
  readonly key: Tuple;
  readonly value: V;
}

/** The indexes of a table. Each function returns the index entries of a value. */
export type Places<V, I extends string> = Readonly<Record<I, (value: V) => readonly Tuple[]>>;
type Row<V> = V | true;
const codec = json();

/**
 * A table with indexes. Each index is a function that returns the entries under which a value can be found. They are
 * written in the same transaction as the row, so an index always matches the rows. The functions get values as they are
 * decoded from JSON: a date is a string, for example.
 */
export class IndexedTable<V, I extends string> {
  readonly #store: Store<Tuple, Row<V>>;
  readonly #indexes: Places<V, I>;

  constructor(store: StoreView, space: Tuple, indexes: Places<V, I>) {
    this.#store = store.as(tupleKey<Tuple>(space), json<Row<V>>());
    this.#indexes = indexes;
  }

  async put(key: Tuple, value: V): Promise<Result<void, StoreError>> {
    // The decoded form, because the entries are removed later with the value as it is read then. Both must be the same.
    const kept = codec.decode(codec.encode(value)) as V;
    const entries = this.#entriesOf(key, kept);
    return this.#store.transact(async (tx) => {
      await this.#unlist(tx, key);
      tx.put(rowKey(key), kept);
      for (const entry of entries) tx.put(entry, true);
    });
  }

  /** Returns false if there was no such row. */
  delete(key: Tuple): Promise<Result<boolean, StoreError>> {
    return this.#store.transact(async (tx) => {
      const isThere = await this.#unlist(tx, key);
      tx.delete(rowKey(key));
      return isThere;
    });
  }

  async get(key: Tuple): Promise<Result<V | undefined, StoreError>> {
    const found = await this.#store.get(rowKey(key));
    return found.ok ? success(found.value?.value as V | undefined) : found;
  }

  /**
   * Returns the rows whose index entry is `place` or begins with it, in the order of their entries, at most `limit`.
   */
  find(index: I, place: Tuple, limit = 100): Promise<Result<readonly IndexedEntry<V>[], StoreError>> {
    return this.#store.transact(async (tx) => {
      const entries = await tx.range({ prefix: [index, ...place], limit });
      const keys = entries.map(({ key }) => key.at(-1) as Tuple);
      const values = await Promise.all(keys.map((key) => tx.get(rowKey(key))));
      return keys.map((key, i) => ({ key, value: values[i] as V }));
    });
  }

  /** Removes the index entries of a row. Returns false if there is no such row. */
  async #unlist(tx: Transaction<Tuple, Row<V>>, key: Tuple): Promise<boolean> {
    const old = await tx.get(rowKey(key));
    if (old === undefined) return false;
    for (const entry of this.#entriesOf(key, old as V)) tx.delete(entry);
    return true;
  }

  #entriesOf(key: Tuple, value: V): Tuple[] {
    const indexes: [string, (value: V) => readonly Tuple[]][] = Object.entries(this.#indexes);
    return indexes.flatMap(([name, places]) => places(value).map((place) => [name, ...place, key]));
  }
}

/** Rows are stored next to the index entries: their keys begin with a number, those of an index with its name. */
function rowKey(key: Tuple): Tuple {
  return [0, key];
}
