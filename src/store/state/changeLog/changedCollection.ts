import type { Bytes, Key } from '../../../foundation/base/index.ts';
import { type CollectionKind, expiryEntry, type Field } from '../../command/index.ts';
import { digestRowOf, elementIn, isNamed, prefixOf, rowOfName } from '../collections/namedRows.ts';
import { expiryInRow, expiryRowOf, expiryRowsFrom, isAmongExpiryRows } from '../hashes/expiryRows.ts';
import type { Item } from '../item.ts';
import { inlineNameBytesMax } from '../limits.ts';
import type { ChangedRows } from './changedKeys.ts';

/** Joins the elements of a collection in a base backup with the changes of its rows. It uses those changes up. */
export class ChangedCollection {
  readonly kind: CollectionKind;
  readonly #item: Item;
  readonly #changes: Map<Key, Bytes | undefined>;
  /** The changed rows of a list or a stream that are not passed on yet, the highest first. */
  readonly #ordered: Key[];
  #count = 0;

  constructor(item: Item, rows: ChangedRows | undefined) {
    this.kind = item.kind as CollectionKind;
    this.#item = item;
    this.#changes = rows?.changes ?? new Map();
    this.#ordered = isNamed(this.kind) ? [] : [...this.#changes.keys()].sort().reverse();
  }

  /**
   * Whether it has yielded as many elements as its head says. A base backup leaves out expired fields and the index of
   * a stream, so those types cannot be checked.
   */
  get isComplete(): boolean {
    const { count, expiring } = this.#item.collectionHeader;
    return this.kind === 'stream' || expiring !== undefined || count === this.#count;
  }

  /** Yields the elements up to one of the base backup. `position` is the place of that in its list. */
  *upTo(element: Field, position: number): Generator<Field> {
    if (isNamed(this.kind)) return yield* this.#counted(this.#currentOf(element));

    const row = this.kind === 'list' ? expiryEntry(position, '') : element.name;
    while (this.#ordered.length > 0 && this.#ordered.at(-1)! <= row)
      yield* this.#counted(this.#elementAt(this.#ordered.pop()!));
    if (!this.#changes.has(row)) yield* this.#counted(element);
  }

  /** Yields the elements after the last one of the base backup. */
  *rest(): Generator<Field> {
    const rows = isNamed(this.kind) ? this.#changes.keys() : this.#ordered.reverse();
    for (const row of rows) yield* this.#counted(this.#elementAt(row));
  }

  *#counted(element: Field | undefined): Generator<Field> {
    if (element === undefined) return;

    this.#count++;
    yield element;
  }

  /** Returns a member or a field of the base backup as it is now. A long name may be in a row of either form. */
  #currentOf(element: Field): Field | undefined {
    const { name } = element;
    const mayBeDigest = name.length > inlineNameBytesMax || isAmongExpiryRows(name);
    const rows = [rowOfName(name), ...(mayBeDigest ? [digestRowOf(name)] : [])].map((row) => prefixOf(this.kind) + row);

    const written = rows.find((row) => this.#changes.get(row) !== undefined);
    if (written === undefined)
      return rows.some((row) => this.#changes.has(row)) ? undefined : this.#withExpiry(element, rows);

    const current = elementIn(this.kind, written, this.#changes.get(written)!)!;
    this.#changes.delete(written);
    return this.#withExpiry({ ...element, value: current.value }, [written]);
  }

  #elementAt(row: Key): Field | undefined {
    const value = this.#changes.get(row);
    const isExpiry =
      this.kind === 'hash' && this.#item.collectionHeader.expiring !== undefined && row >= expiryRowsFrom;
    const element = value === undefined || isExpiry ? undefined : elementIn(this.kind, row, value);

    return element && this.#withExpiry(element, [row]);
  }

  #withExpiry(element: Field, rows: readonly Key[]): Field {
    const changed = this.kind === 'hash' ? rows.map(expiryRowOf).find((row) => this.#changes.has(row)) : undefined;
    if (changed === undefined) return element;

    const { name, value } = element;
    const expiry = this.#changes.get(changed);
    return expiry === undefined ? { name, value } : { name, value, expiresAtMs: expiryInRow(expiry) };
  }
}
