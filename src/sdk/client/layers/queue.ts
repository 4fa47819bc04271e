import { type Result, success } from '../../../foundation/base/index.ts';
import { json, type Store, type StoreError, type StoreView, type Transaction, type Tuple, tupleKey } from '../index.ts';

/**
 * A queue: first in, first out, in the order of commits. Its keys are numbers, and a new item gets the next one after
 * the highest. Concurrent calls of `put` conflict with each other and are retried, and so are those of `take`. `put`
 * and `take` do not conflict unless the queue is almost empty.
 */
export class Queue<V> {
  readonly #store: Store<readonly [number], V>;

  /** Opens the queue in a subspace of the store. */
  constructor(store: StoreView, space: Tuple) {
    this.#store = store.as(tupleKey<readonly [number]>(space), json<V>());
  }

  put(value: V): Promise<Result<void, StoreError>> {
    return this.#store.transact(async (tx) => {
      const [last] = await tx.range({ reverse: true, limit: 1 });
      tx.put([(last?.key[0] ?? 0) + 1], value);
    });
  }

  /**
   * Takes the first item; undefined if the queue is empty. Without `work` the item is removed at once and handed out at
   * most once: if this program ends before it has processed the item, or if the answer is lost, the item is lost too.
   *
   * With `work` the item is removed after the work is done, so it is processed at least once: if the program ends or
   * `work` throws, the item remains and is processed again. Other callers of `take` wait meanwhile, and get the error
   * `reserved` after some seconds.
   */
  take(work?: (value: V) => Promise<unknown>): Promise<Result<V | undefined, StoreError>> {
    return work === undefined ? this.#store.transact((tx) => takeFirst(tx)) : this.#takeDone(work);
  }

  async #takeDone(work: (value: V) => Promise<unknown>): Promise<Result<V | undefined, StoreError>> {
    for (;;) {
      const page = await this.#store.range({ limit: 1 });
      if (!page.ok) return page;

      const [first] = page.value.entries;
      if (first === undefined) return success(undefined);

      const taken = await this.#store.transact(
        async (tx) => {
          const value = await tx.get(first.key, { forUpdate: true });
          if (value === undefined) return undefined;
          await work(value);
          tx.delete(first.key);
          return { value };
        },
        { locks: 'eager', holder: 'queue worker' },
      );

      if (!taken.ok) return taken;
      // The item is gone: another caller has processed it while this one waited. Try the next one.
      if (taken.value !== undefined) return success(taken.value.value);
    }
  }
}

async function takeFirst<V>(tx: Transaction<readonly [number], V>): Promise<V | undefined> {
  const [first] = await tx.range({ limit: 1 });
  if (first === undefined) return undefined;
  tx.delete(first.key);
  return first.value;
}
