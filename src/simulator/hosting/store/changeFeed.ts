import {
  assert,
  type Bytes,
  contains,
  encode,
  type Key,
  partitionPoint,
  type Range,
} from '../../../foundation/base/index.ts';
import type { MemoryStore } from '../../../sdk/virtualTime/index.ts';
import {
  type Answer,
  type ChangePosition,
  type ChangeRow,
  type Command,
  command as commandSchema,
  isBefore,
} from '../../../store/command/index.ts';
import type { RecordCodec } from '../../../store/records/index.ts';

/** Without a value the key is gone. */
export type KeyChange = Pick<ChangeRow, 'kind' | 'key' | 'value' | 'version'>;

type Query = Extract<Command, { readonly kind: 'changes' }>;
type Page = Extract<Answer, { readonly kind: 'changes' }>;

interface Watch {
  readonly query: Query;
  readonly done: (page: Page) => void;
}

/** No write of the world has more changes. */
const pageLimits = { rowsMax: 10_000, bytesMax: 2 ** 24 };

/**
 * The changes of a cell, read once after each write. Peers poll them all the time, and get their pages from here
 * without any encoding. No change is ever missed.
 */
export class ChangeFeed {
  readonly #memory: MemoryStore;
  readonly #range: Range;
  readonly #rows: ChangeRow[] = [];
  readonly #values = new Map<Key, { readonly bytes: Bytes; decoded?: unknown }>();
  readonly #watches = new Set<Watch>();
  #position: ChangePosition;

  constructor(memory: MemoryStore, range: Range) {
    this.#memory = memory;
    this.#range = range;
    this.#position = this.#fetch(undefined).next;
  }

  /** Returns the same object until the key changes. */
  valueOf<T>(key: Key, codec: RecordCodec<T>): T | undefined {
    const value = this.#values.get(key);
    if (value !== undefined) value.decoded ??= codec.decode(value.bytes);

    return value?.decoded as T | undefined;
  }

  /** In the order of the keys. */
  entries(): readonly (readonly [Key, Bytes])[] {
    return [...this.#values.keys()].sort().map((key) => [key, this.#values.get(key)!.bytes]);
  }

  keysIn(range: Range): readonly Key[] {
    return [...this.#values.keys()].filter((key) => contains(range, key));
  }

  /** Returns the changes since the last call, and answers the watches that they concern. */
  update(): readonly KeyChange[] {
    const { changes, next } = this.#fetch(this.#position);
    this.#position = next;
    this.#rows.push(...changes);

    for (const { key, value } of changes) {
      if (value === undefined) this.#values.delete(key);
      else this.#values.set(key, { bytes: value });
    }

    for (const watch of this.#watches) if (changes.some(({ key }) => contains(watch.query, key))) this.#end(watch);
    return changes;
  }

  /** Returns a function that ends the wait, if the query waits for a change. */
  read(query: Query, done: Watch['done']): (() => void) | undefined {
    const page = this.#pageOf(query);
    if (!query.waits || query.since === undefined || page.changes.length > 0) {
      done(page);
      return undefined;
    }

    const watch = { query, done };
    this.#watches.add(watch);
    return () => this.#end(watch);
  }

  #end(watch: Watch): void {
    if (this.#watches.delete(watch)) watch.done(this.#pageOf(watch.query));
  }

  #pageOf(query: Query): Page {
    const { from, to, since = this.#position, rowsMax } = query;
    const first = partitionPoint(this.#rows, (row) => isBefore(row, since));
    const rows = this.#rows.slice(first).filter(({ key }) => contains(query, key));

    const { index, offset } = rows[rowsMax] ?? this.#position;
    return { kind: 'changes', from, to, changes: rows.slice(0, rowsMax), next: { index, offset }, missed: false };
  }

  #fetch(since: ChangePosition | undefined): Page {
    const query: Query = { kind: 'changes', ...this.#range, since, ...pageLimits, waits: false, locks: false };
    let page: Answer | undefined;
    this.#memory.execute(encode(commandSchema, query), true, (answer) => {
      page = answer;
    });

    assert(page?.kind === 'changes' && !page.missed, 'a cell knows the changes of its last write');
    return page;
  }
}
