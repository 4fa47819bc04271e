import { type Bytes, failure, type Result, success } from '../../../foundation/base/index.ts';
import { bytes, json, type Store, type StoreError, type StoreView, type Tuple, tupleKey } from '../index.ts';
import { deleteRange } from './deleteRange.ts';
import { partBytes, partsPerTransaction, triesMax } from './limits.ts';

/**
 * The current version of a large value: the number of the write that made it, its number of parts, and its length in
 * bytes.
 */
interface Head {
  readonly writing: number;
  readonly parts: number;
  readonly length: number;
  /** True if the value was deleted. This also invalidates all writes up to this number that are still in progress. */
  readonly isDeleted?: true;
}

type PartKey = readonly [string, number, number];

/**
 * Values that are larger than the store's limit, split into parts. Each `put` writes its parts under new keys, and then
 * makes them the current value with a single write. So `get` returns either the old or the new value, never a mixture.
 * An interrupted `put` changes nothing; its parts are removed by the next `put` or `delete`.
 */
export class Blobs {
  readonly #heads: Store<readonly [string], Head>;
  readonly #parts: Store<PartKey, Bytes>;
  readonly #numbers: Store<readonly [string], unknown>;

  constructor(store: StoreView, space: Tuple) {
    this.#heads = store.as(tupleKey<readonly [string]>([...space, 'head']), json<Head>());
    this.#parts = store.as(tupleKey<PartKey>([...space, 'part']), bytes);
    this.#numbers = store.as(tupleKey<readonly [string]>([...space, 'number']), json());
  }

  async put(name: string, value: Bytes): Promise<Result<void, StoreError>> {
    // Other types have no parts to write, and would replace the existing value by an empty one.
    if (!(value instanceof Uint8Array)) throw new TypeError('the value must be a Uint8Array: convert other buffers');
    for (let tries = 0; tries < triesMax; tries++) {
      const written = await this.#write(name, value);
      if (!written.ok) return written;
      if (written.value !== 'deleted') return success(undefined);
    }
    return failure({ kind: 'conflict', message: 'the value was deleted at every try to write it: try again later' });
  }

  /** Returns the value; undefined if there is none. */
  async get(name: string): Promise<Result<Bytes | undefined, StoreError>> {
    for (let tries = 0; tries < triesMax; tries++) {
      const head = await this.#heads.get([name]);
      if (!head.ok) return head;
      if (head.value === undefined || head.value.value.isDeleted) return success(undefined);
      const whole = await this.#read(name, head.value.value);
      if (!whole.ok || whole.value !== undefined) return whole;
    }
    return failure({ kind: 'conflict', message: 'the value changed at every try to read it: try again later' });
  }

  /** Returns false if there was no value. A small row remains, which invalidates writes that began earlier. */
  async delete(name: string): Promise<Result<boolean, StoreError>> {
    const last = await this.#numbers.get([name]);
    if (!last.ok) return last;
    if (last.value === undefined) return success(false);

    const begun = Number(last.value.value);
    const deleted = await this.#heads.transact(async (tx) => {
      const old = await tx.get([name]);
      const writing = Math.max(begun, old?.writing ?? 0);
      tx.put([name], { writing, parts: 0, length: 0, isDeleted: true });
      return { writing, wasThere: old !== undefined && !old.isDeleted };
    });

    if (!deleted.ok) return deleted;

    await this.#clear(name, deleted.value.writing + 1);
    return success(deleted.value.wasThere);
  }

  /**
   * Writes the parts and then the head. The result is 'deleted' if the value was deleted meanwhile, perhaps with some
   * of these parts.
   */
  async #write(name: string, value: Bytes): Promise<Result<'counts' | 'late' | 'deleted', StoreError>> {
    const numbered = await this.#numbers.increment([name]);
    if (!numbered.ok) return numbered;

    const writing = Number(numbered.value);
    const parts = Math.ceil(value.length / partBytes);
    for (let from = 0; from < parts; from += partsPerTransaction) {
      const written = await this.#parts.transact(async (tx) => {
        for (let i = from; i < Math.min(parts, from + partsPerTransaction); i++) {
          tx.put([name, writing, i], value.subarray(i * partBytes, (i + 1) * partBytes));
        }
      });
      if (!written.ok) return written;
    }

    return this.#begin(name, { writing, parts, length: value.length });
  }

  /** Makes this write the current one, unless a later one already is. Then removes the parts of earlier writes. */
  async #begin(name: string, head: Head): Promise<Result<'counts' | 'late' | 'deleted', StoreError>> {
    const begun = await this.#heads.transact(async (tx) => {
      const old = await tx.get([name]);
      if (old !== undefined && old.writing >= head.writing) return old.isDeleted ? 'deleted' : 'late';
      tx.put([name], head);
      return 'counts';
    });
    if (!begun.ok) return begun;
    await this.#clear(name, begun.value === 'counts' ? head.writing : head.writing + 1);
    return begun;
  }

  /**
   * Removes the parts of all writes before this number. A failure does no harm: the next write removes what is left.
   */
  async #clear(name: string, writing: number): Promise<void> {
    await deleteRange(this.#parts, { prefix: [name], to: [name, writing, 0] });
  }

  /** Returns undefined if a part is missing, because a newer write has replaced the value. */
  async #read(name: string, { writing, parts, length }: Head): Promise<Result<Bytes | undefined, StoreError>> {
    const whole = new Uint8Array(length);
    for (let i = 0; i < parts; i++) {
      const part = await this.#parts.get([name, writing, i]);
      if (!part.ok) return part;
      if (part.value === undefined) return success(undefined);
      whole.set(part.value.value, i * partBytes);
    }
    return success(whole);
  }
}
