import { type Bytes, keyOfBytes, type Result, success } from '../../../foundation/base/index.ts';
import type { Entry, KeyCodec, RangeQuery, Store, StoreError } from '../index.ts';

/** A page, and the token for the next one; undefined if this is the last page. */
export interface TokenPage<K, V> {
  readonly entries: readonly Entry<K, V>[];
  readonly next: string | undefined;
}

/**
 * Reads a range page by page, for callers that return with a token, such as the pages of a web site. The token contains
 * the last key of the previous page, so no state is kept between the calls.
 */
export class Pages<K, V> {
  /** Pages are read by the bytes of the keys, because the codec may be unable to decode all keys in the range. */
  readonly #store: Store<Bytes, V>;
  readonly #query: RangeQuery<Bytes>;
  readonly #keys: KeyCodec<K>;

  /** `keys` must be the codec of the store's keys. */
  constructor(store: Store<K, V>, keys: KeyCodec<K>, query: Omit<RangeQuery<K>, 'after'>) {
    const asBytes = store.asBytes(query);
    this.#store = asBytes.store;
    this.#query = asBytes.query;
    this.#keys = keys;
  }

  /** Returns the first page, or the page after a token. */
  async page(token?: string): Promise<Result<TokenPage<K, V>, StoreError>> {
    const after = token === undefined ? {} : { after: bytesOfToken(token) };
    const found = await this.#store.range({ ...this.#query, ...after });
    if (!found.ok) return found;

    const { entries, hasMore } = found.value;
    const last = hasMore ? entries.at(-1) : undefined;
    return success({
      entries: entries.map((entry) => ({ ...entry, key: this.#keys.decode(keyOfBytes(entry.key)) })),
      next: last === undefined ? undefined : tokenOf(last.key),
    });
  }
}

function tokenOf(key: Bytes): string {
  return Array.from(key, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

function bytesOfToken(token: string): Bytes {
  return Uint8Array.from(token.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
}
