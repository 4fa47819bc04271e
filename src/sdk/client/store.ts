import { type Bytes, bytesOfKey, failure, type Range, type Result, success } from '../../foundation/base/index.ts';
import type { Answer, Command, Integer, OperationId } from '../../store/command/index.ts';
import { checkOutcome, checkPut, checkRead, checkSum, expiryOf } from './argumentChecks.ts';
import { ask } from './ask.ts';
import type { Bridge } from './bridge.ts';
import { type Entry, entryOf, type Row, valueAt } from './codecs.ts';
import { currentNames } from './deprecated.ts';
import { bytesKey, checkedKeys, type KeyCodec } from './keyCodec.ts';
import { pageRowsMax, timeoutMs } from './limits.ts';
import type { EventualOptions, EventualPutOptions, PutOptions, ReadOptions } from './options.ts';
import { asBytes, behind, boundsOf, pageIn, type RangeQuery } from './rangeQuery.ts';
import { type SnapshotQuery, snapshotOf } from './snapshot.ts';
import { invalid, type StoreError } from './storeError.ts';
import { additionOf, membershipOf, nameOf, pageOf, removalOf } from './transactions/setChanges.ts';
import type { Transaction } from './transactions/transaction.ts';
import { runTransaction, type TransactOptions } from './transactions/transactionRetry.ts';
import type { ValueCodec } from './valueCodec.ts';
import { Watch } from './watch.ts';

/**
 * Selects the changes to watch: the keys of a range from now on, or the continuation of an earlier watch (`resume`).
 */
export interface WatchQuery<K> extends Pick<RangeQuery<K>, 'from' | 'to' | 'prefix'> {
  readonly resume?: string;
  /** Also report when keys are reserved for writing and released: `locked` and `released`. */
  readonly locks?: boolean;
}

/** A store with any codecs. Classes that build on a store use it to open the same store with their own codecs. */
export type StoreView = Pick<Store<unknown, unknown>, 'as'>;

/** A part of a range, in key order. */
export interface Page<K, V> {
  readonly entries: readonly Entry<K, V>[];
  /** True if more entries follow the last one. */
  readonly hasMore: boolean;
  /** @deprecated Use `hasMore`. */
  readonly more: boolean;
}

/**
 * The replicated, ordered, transactional store, accessed through one peer.
 *
 * Reads and writes are linearizable. When a write is answered, it is on the disks of a majority. Failures are returned
 * as values. Only a codec throws, if it gets something that it cannot encode.
 */
export class Store<K, V> {
  readonly #bridge: Bridge;
  readonly #keys: KeyCodec<K>;
  readonly #values: ValueCodec<V>;

  constructor(bridge: Bridge, keys: KeyCodec<K>, values: ValueCodec<V>) {
    this.#bridge = bridge;
    this.#keys = keys;
    this.#values = values;
  }

  /** @internal */
  get bridge(): Bridge {
    return this.#bridge;
  }

  /** The same store with other codecs. */
  as<K2, V2>(keys: KeyCodec<K2>, values: ValueCodec<V2>): Store<K2, V2> {
    return new Store(this.#bridge, checkedKeys(keys), values);
  }

  /**
   * The same store with bytes as keys, and a query converted to them. Other programs may have written keys that the
   * codec cannot decode, for example Redis clients with keys that are not UTF-8. To continue after such a key, or to
   * write it, use its bytes.
   */
  asBytes(query: RangeQuery<K> = {}): { readonly store: Store<Bytes, V>; readonly query: RangeQuery<Bytes> } {
    return { store: this.as(bytesKey, this.#values), query: asBytes(this.#keys, query) };
  }

  /** @deprecated Use `asBytes`. */
  inBytes(query: RangeQuery<K> = {}): { readonly store: Store<Bytes, V>; readonly query: RangeQuery<Bytes> } {
    return this.asBytes(query);
  }

  /** Returns the value and its version, or undefined if the key has no value. */
  async get(key: K, options: ReadOptions = {}): Promise<Result<Entry<K, V> | undefined, StoreError>> {
    const current = currentNames(options);
    const misuse = checkRead(current);
    if (misuse !== undefined) return failure(misuse);

    const { maxStalenessMs } = current;
    const encoded = this.#keys.encode(key);
    const answer = await ask(this.#bridge, { kind: 'get', key: encoded }, timeoutMs, { maxStalenessMs });
    if (!answer.ok) return answer;
    if (answer.value.kind !== 'value') return success(undefined);

    const value = valueAt(this.#values, encoded, answer.value.value);
    return value.ok ? success({ key, value: value.value, version: answer.value.version }) : value;
  }

  /**
   * Writes a value. Returns false if the condition `when` was not met, and then nothing is written. An eventual write
   * always returns true.
   */
  async put(key: K, value: V, options: PutOptions | EventualPutOptions = {}): Promise<Result<boolean, StoreError>> {
    const misuse = checkPut(options);
    if (misuse !== undefined) return failure(misuse);

    const expiry = expiryOf(options);
    const when = { kind: options.when ?? 'always' } as const;
    const written = { key: this.#keys.encode(key), value: this.#values.encode(value) };
    const command = { kind: 'put', ...written, when, expiry, returnPrevious: false } as const;
    const answer = await ask(this.#bridge, command, timeoutMs, { isEventual: options.eventual });
    return answer.ok ? success(answer.value.kind === 'ok') : answer;
  }

  /** Deletes a key. Returns false if it did not exist. An eventual deletion always returns true. */
  async delete(key: K, options?: EventualOptions): Promise<Result<boolean, StoreError>> {
    const command = { kind: 'delete', keys: [this.#keys.encode(key)] } as const;
    const answer = await ask(this.#bridge, command, timeoutMs, { isEventual: options?.eventual });
    return answer.ok ? success(answer.value.kind === 'integer' && answer.value.value !== 0) : answer;
  }

  /**
   * Adds to the integer value of a key and returns the sum. A missing key counts as 0. Increments never conflict with
   * each other.
   */
  async increment(key: K, by: Integer = 1): Promise<Result<Integer, StoreError>> {
    const misuse = checkSum(by);
    if (misuse !== undefined) return failure(misuse);
    const answer = await ask(this.#bridge, { kind: 'increment', key: this.#keys.encode(key), by });
    if (!answer.ok) return answer;
    return success(answer.value.kind === 'integer' ? answer.value.value : 0);
  }

  /**
   * Adds a member to the set at a key. Returns false if it was already a member. It does not conflict with changes of
   * other members.
   */
  async add(key: K, member: V): Promise<Result<boolean, StoreError>> {
    return this.#counted(additionOf(this.#keys.encode(key), [nameOf(this.#values, member)]));
  }

  /**
   * Removes a member from the set at a key. Returns false if it was not a member. A set without members does not exist.
   */
  async remove(key: K, member: V): Promise<Result<boolean, StoreError>> {
    return this.#counted(removalOf(this.#keys.encode(key), [nameOf(this.#values, member)]));
  }

  /** Returns whether the set at a key has a member. */
  async has(key: K, member: V): Promise<Result<boolean, StoreError>> {
    const answer = await ask(this.#bridge, membershipOf(this.#keys.encode(key), nameOf(this.#values, member)));
    return answer.ok ? success(answer.value.kind === 'flags' && answer.value.flags[0] === true) : answer;
  }

  /**
   * Iterates over the members of a set, page by page. Each member that is in the set all the time is returned exactly
   * once. Members that are added or removed meanwhile may or may not appear.
   */
  async *members(key: K): AsyncGenerator<Result<V, StoreError>> {
    const encoded = this.#keys.encode(key);
    for (let from: number | undefined = 0; from !== undefined;) {
      const answer: Result<Answer, StoreError> = await ask(this.#bridge, pageOf(encoded, from, pageRowsMax));
      if (!answer.ok) {
        yield answer;
        return;
      }

      if (answer.value.kind !== 'elements') return;

      for (const { name } of answer.value.elements) yield valueAt(this.#values, encoded, bytesOfKey(name));
      from = answer.value.next;
    }
  }

  /**
   * Reads one page of a range, in order. For the next page, set `after` to the last key of this one. If the codecs
   * cannot decode an entry, the call fails with an error that names its key. `scan` continues after such an entry.
   */
  async range(query: RangeQuery<K> & ReadOptions = {}): Promise<Result<Page<K, V>, StoreError>> {
    const current = currentNames(query);
    const misuse = checkRead(current);
    if (misuse !== undefined) return failure(misuse);

    const command = pageIn(boundsOf(this.#keys, current), current);
    const answer = await ask(this.#bridge, command, timeoutMs, { maxStalenessMs: current.maxStalenessMs });
    if (!answer.ok) return answer;
    if (answer.value.kind !== 'rows') return success({ entries: [], hasMore: false, more: false });

    const entries: Entry<K, V>[] = [];
    for (const row of answer.value.rows) {
      const entry = this.#entry(row);
      if (!entry.ok) return entry;
      entries.push(entry.value);
    }

    const { more: hasMore } = answer.value;
    return success({ entries, hasMore, more: hasMore });
  }

  /**
   * Iterates over all entries of a range. Pages are fetched as needed, each at its own moment. An entry that the codecs
   * cannot decode is returned as a failure in its place, and the others follow. After any other failure the iteration
   * ends.
   */
  async *scan(query: Omit<RangeQuery<K>, 'limit'> & ReadOptions = {}): AsyncGenerator<Result<Entry<K, V>, StoreError>> {
    const current = currentNames(query);
    const misuse = checkRead(current);
    if (misuse !== undefined) return yield failure(misuse);

    const { reverse = false, maxStalenessMs } = current;
    let bounds: Range | undefined = boundsOf(this.#keys, current);
    while (bounds !== undefined) {
      const page = pageIn(bounds, { reverse });
      const answer: Result<Answer, StoreError> = await ask(this.#bridge, page, timeoutMs, { maxStalenessMs });
      if (!answer.ok) {
        yield answer;
        return;
      }

      if (answer.value.kind !== 'rows') return;

      for (const row of answer.value.rows) yield this.#entry(row);
      bounds = answer.value.more ? behind(bounds, answer.value.rows.at(-1)!.key, reverse) : undefined;
    }
  }

  /**
   * Iterates over all entries of a range as they were at one moment between the first step and the first entry, across
   * all cells. It contains every write that was acknowledged before, and of every transaction either all writes or
   * none.
   *
   * The entries are held in memory. A snapshot of more than 10,000 entries or 8 MiB is retried if the range is written
   * to meanwhile, and may fail with a conflict. It fails if the keys take more than 11 MiB, counting ten extra bytes
   * for each. A backup has no such limits. An entry that the codecs cannot decode is returned as a failure in its
   * place.
   */
  async *snapshot(query: SnapshotQuery<K> = {}): AsyncGenerator<Result<Entry<K, V>, StoreError>> {
    const rows = await snapshotOf({ bridge: this.#bridge, keys: this.#keys }, query);
    if (!rows.ok) yield rows;
    else for (const row of rows.value) yield this.#entry(row);
  }

  /**
   * Runs `body` as a transaction and returns what it returned. All its writes take effect atomically if nothing that it
   * read has changed meanwhile. Otherwise `body` runs again. So it must have no other side effects, and must await
   * everything that it starts.
   *
   * If the keys are in several cells and the reply was lost, the result tells only that the transaction was committed.
   * It then does not report an `increment`, `add` or `remove` that failed because its key holds another type.
   */
  transact<T>(
    body: (tx: Transaction<K, V>) => Promise<T>,
    options: TransactOptions<K> = {},
  ): Promise<Result<T, StoreError>> {
    return runTransaction({ bridge: this.#bridge, keys: this.#keys, values: this.#values }, body, options);
  }

  /**
   * Watches the keys of a query: reports all changes from now on, or from where another watch ended. `limit`, `after`
   * and `reverse` are not supported.
   */
  async watch(query: WatchQuery<K> = {}): Promise<Result<Watch<K, V>, StoreError>> {
    const locks = query.locks ?? false;
    const systemId = (await this.#bridge.systemId?.()) ?? '';
    const parts = { bridge: this.#bridge, keys: this.#keys, values: this.#values, locks, systemId };
    const range = boundsOf(this.#keys, query);
    if (query.resume === undefined) return Watch.begin(parts, range);

    const isExact = [query.from, query.to, query.prefix].some((bound) => bound !== undefined);
    return Watch.resume(parts, query.resume, { range, isExact });
  }

  /**
   * The outcome of an operation that failed with the error `unknown`. 'never': it had no effect and never will,
   * including when its condition was not met or it was refused. 'forgotten': it may have been executed, but that is no
   * longer known.
   */
  async outcome(operation: OperationId): Promise<Result<'executed' | 'never' | 'forgotten', StoreError>> {
    const misuse = checkOutcome(operation);
    if (misuse !== undefined) return failure(misuse);

    const { session, sequence } = operation;
    const answer = await ask(this.#bridge, { kind: 'resolve', session, sequence });
    if (!answer.ok) return answer;
    if (answer.value.kind !== 'outcome') return failure(invalid('malformed', 'unexpected answer, not an outcome'));

    const { state, answer: told } = answer.value;
    if (told !== undefined && withoutEffect.has(told.kind)) return success('never');
    return success(state === 'unknownSession' ? 'forgotten' : state);
  }

  async #counted(command: Command): Promise<Result<boolean, StoreError>> {
    const answer = await ask(this.#bridge, command);
    return answer.ok ? success(answer.value.kind === 'integer' && answer.value.value !== 0) : answer;
  }

  #entry(row: Row): Result<Entry<K, V>, StoreError> {
    return entryOf({ keys: this.#keys, values: this.#values }, row);
  }
}

/** Answers of operations that were executed but changed nothing. */
const withoutEffect: ReadonlySet<Answer['kind']> = new Set(['notDone', 'conflict', 'error']);

/** The bridge of a store, for packages that send commands of their own. The store may come from another bundle. */
export function bridgeOf(store: Store<string, unknown>): Bridge {
  return store.bridge;
}
