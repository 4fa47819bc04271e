import { type Change, json, must, type Store, type StoreView, tupleKey, type Watch } from 'selfman/client';
import type { Hold, Shape, Update } from './protocol.ts';

type BoardKey = readonly [kind: 'shape' | 'hold', id: string];

/**
 * One canvas, as this instance shows it to its browsers. It learns all changes from one watch, also those made here, so
 * all instances show the same.
 */
export class Board {
  readonly shapeStore: Store<readonly [id: string], Shape>;
  /** Positions during a drag. They expire, and losing one does no harm. */
  readonly holdStore: Store<readonly [id: string], Hold>;
  readonly listeners = new Set<(update: Update) => void>();
  readonly #store: Store<BoardKey, Shape | Hold>;
  readonly #shapes = new Map<string, Shape>();
  readonly #holds = new Map<string, Hold>();
  #watch: Watch<BoardKey, Shape | Hold> | undefined;
  #isLoaded = false;
  #isClosed = false;

  constructor(store: StoreView, name: string) {
    this.#store = store.as(tupleKey<BoardKey>([name]), json());
    this.shapeStore = store.as(tupleKey([name, 'shape']), json());
    this.holdStore = store.as(tupleKey([name, 'hold']), json());
  }

  get size(): number {
    return this.#shapes.size;
  }

  listen(listener: (update: Update) => void): void {
    this.listeners.add(listener);
    if (this.#isLoaded) listener(this.#whole());
  }

  /** Follows the store until `close`. Rejects if the store cannot be read. */
  async follow(): Promise<void> {
    // The watch begins before the snapshot, so no change falls between them.
    this.#watch = must(await this.#store.watch({ locks: true }));
    if (this.#isClosed) return;
    await this.#load();
    for await (const result of this.#watch) {
      const change = must(result);
      if ('covers' in change) await this.#load();
      else this.#apply(change);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#watch?.close();
  }

  async #load(): Promise<void> {
    const entries = [];
    for await (const entry of this.#store.snapshot()) entries.push(must(entry));
    this.#shapes.clear();
    this.#holds.clear();
    for (const { key, value } of entries) {
      if ('id' in value) this.#shapes.set(key[1], value);
      else this.#holds.set(key[1], value);
    }
    this.#isLoaded = true;
    this.#send(this.#whole());
  }

  #apply(change: Extract<Change<BoardKey, Shape | Hold>, { key: BoardKey }>): void {
    const [kind, id] = change.key;
    if (change.kind === 'locked') this.#hold(id, { by: change.by });
    else if (change.kind === 'released' || change.kind === 'expired') {
      this.#holds.delete(id);
      this.#send({ kind: 'released', id });
    } else if (change.kind === 'put') {
      if (!('id' in change.value)) return this.#hold(id, change.value);
      this.#shapes.set(id, change.value);
      this.#send({ kind: 'shape', shape: change.value });
    } else if (kind === 'shape') {
      this.#shapes.delete(id);
      this.#send({ kind: 'removed', id });
    }
  }

  #hold(id: string, hold: Hold): void {
    this.#holds.set(id, hold);
    this.#send({ kind: 'held', id, hold });
  }

  #whole(): Update {
    return { kind: 'board', shapes: [...this.#shapes.values()], holds: [...this.#holds] };
  }

  #send(update: Update): void {
    for (const listener of this.listeners) listener(update);
  }
}
