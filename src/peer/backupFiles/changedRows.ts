import type { Key } from '../../foundation/base/index.ts';
import { levelFor } from '../../foundation/base/index.ts';
import { pieceBytesGoal } from '../../management/backup/index.ts';
import { type CollectionRow, type Row, rowsIn, storedKeyOf } from '../../management/backup/lines/index.ts';
import type { Field } from '../../store/command/index.ts';
import {
  ChangedCollection,
  type ChangedKey,
  type ChangedKeys,
  type Item,
  isStagingKey,
  noExpiry,
} from '../../store/state/index.ts';
import { lineElementsMax } from './limits.ts';

/** A collection lacks elements that neither the base backup nor the changes after it have. */
export class IncompleteKey extends Error {}

export interface ChangedRowsInit {
  readonly changes: ChangedKeys;
  /** The position of the first element of each list in the base backup. */
  readonly listStarts: ReadonlyMap<Key, number>;
  /** Keys that have expired by this time are left out. */
  readonly atMs: number;
}

/** Yields the rows of a base backup as they are after some changes. Those of one key follow each other. */
export async function* changedRows(
  base: AsyncIterable<Row>,
  { changes, listStarts, atMs }: ChangedRowsInit,
): AsyncGenerator<Row> {
  const unwritten = new Set([...changes.all].filter((one) => isLive(one, atMs)));
  const heirs = new Map(
    [...unwritten].flatMap((one) => (one.rows?.origin === undefined ? [] : [[one.rows.origin, one]])),
  );
  let open: { readonly origin: Key; readonly pages: CollectionPages } | undefined;

  for await (const row of base) {
    const key = storedKeyOf(row);
    if (open !== undefined && open.origin !== key) {
      yield* open.pages.rest();
      open = undefined;
    }

    const heir = heirs.get(key);
    if ('of' in row && heir !== undefined && (heir.item as Item).kind === row.of) {
      unwritten.delete(heir);
      open ??= { origin: key, pages: new CollectionPages(heir) };
      yield* open.pages.upTo(row, listStarts.get(key) ?? 0);
    } else if (!changes.hasReplaced(key)) yield row;
  }

  yield* open?.pages.rest() ?? [];
  for (const changed of unwritten)
    yield* (changed.item as Item).isPlain ? plainRows(changed) : new CollectionPages(changed).rest();
}

/** An expired collection has lost its rows, but the change log keeps its head. */
function isLive({ key, item }: ChangedKey, atMs: number): boolean {
  return typeof item === 'object' && item.endsAtMs > atMs && !isStagingKey(key, levelFor.stagedCopies);
}

function expiryOf({ expiresAtMs }: Item): number | undefined {
  return expiresAtMs === noExpiry ? undefined : expiresAtMs;
}

function plainRows({ key, item }: ChangedKey): readonly Row[] {
  const { value } = item as Item;
  return rowsIn({ kind: 'rows', rows: [{ key, value, expiresAtMs: expiryOf(item as Item) }] });
}

/** Divides the elements of a changed collection into rows. */
class CollectionPages {
  readonly #key: Key;
  readonly #item: Item;
  readonly #collection: ChangedCollection;
  #page: Field[] = [];
  #pageBytes = 0;
  #at = 0;

  constructor({ key, item, rows }: ChangedKey) {
    this.#key = key;
    this.#item = item as Item;
    this.#collection = new ChangedCollection(this.#item, rows);
  }

  /** `first`: the position of the first element, if the base backup has a list. */
  *upTo({ elements, at }: CollectionRow, first: number): Generator<Row> {
    for (const [i, element] of elements.entries())
      yield* this.#paged(this.#collection.upTo({ ...element, name: element.name.toString('latin1') }, first + at + i));
  }

  *rest(): Generator<Row> {
    yield* this.#paged(this.#collection.rest());
    if (this.#page.length > 0) yield* this.#endPage();

    if (!this.#collection.isComplete)
      throw new IncompleteKey(`the backups lack elements of the key ${JSON.stringify(this.#key.slice(0, 200))}`);
  }

  *#paged(elements: Iterable<Field>): Generator<Row> {
    for (const element of elements) {
      this.#page.push(element);
      this.#pageBytes += element.name.length + element.value.length;
      if (this.#page.length >= lineElementsMax || this.#pageBytes >= pieceBytesGoal) yield* this.#endPage();
    }
  }

  #endPage(): readonly Row[] {
    const elements = this.#page;
    const place = { key: this.#key, of: this.#collection.kind, at: this.#at };
    this.#page = [];
    this.#pageBytes = 0;
    this.#at += elements.length;

    const fieldExpiries = elements.map(({ expiresAtMs }) => expiresAtMs);
    return rowsIn({ kind: 'elements', ...place, elements, expiresAtMs: expiryOf(this.#item), fieldExpiries });
  }
}
