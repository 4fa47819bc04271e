import { failure, type Result, reservedFrom, success } from '../../../foundation/base/index.ts';
import { outcomeIsOpen } from '../../../management/httpApi/index.ts';
import {
  type Bridge,
  bytes,
  type KeyCodec,
  type PutOptions,
  Store,
  type StoreError,
  type Transaction,
} from '../../../sdk/client/index.ts';
import {
  type Fence,
  keyOfRecord,
  type Mirrored,
  nameOfRecord,
  RecordClient,
  type RecordCodec,
  type RecordFamily,
  RecordMirror,
  type RecordRange,
  type RecordRef,
} from '../../../store/records/index.ts';

type Term = Pick<Fence, 'record' | 'term'>;
type Expiry = Pick<PutOptions, 'expiresAfterMs'>;

/** The reason of a request that fails because records cannot be read. */
export const unreachable = 'the store is unreachable. selfman status shows why';

const names: KeyCodec<string> = {
  encode: keyOfRecord,
  decode: nameOfRecord,
  bounds: { from: reservedFrom, to: undefined },
};

/** The system's own records, with promises and transactions. A failure is the reason as text. */
export class RecordStore {
  readonly #bridge: Bridge;
  readonly #fence: Term | undefined;

  /** The bridge must lead to the port `records` of the peer. */
  constructor(bridge: Bridge, fence?: Term) {
    this.#bridge = bridge;
    this.#fence = fence;
  }

  /** Returns a store whose writes fail after another peer has taken over from this manager. */
  fencedBy(fence: Term): RecordStore {
    return new RecordStore(this.#bridge, fence);
  }

  /** Returns the records by their full names, for pages and watches. Its writes are not fenced. */
  byName<T>(codec: RecordCodec<T>): Store<string, T> {
    return new Store(this.#bridge, names, codec);
  }

  async get<T>({ name, codec }: RecordRef<T>): Promise<Result<T | undefined, string>> {
    const found = await this.byName(codec).get(name);
    return found.ok ? success(found.value?.value) : failure(found.error.message);
  }

  /** Reads a family page by page. Returns the records by their ids. */
  async list<T>(family: RecordFamily<T>): Promise<Result<ReadonlyMap<string, T>, string>> {
    const found = new Map<string, T>();
    for await (const row of this.byName(family.codec).scan({ prefix: family.prefix })) {
      if (!row.ok) return failure(row.error.message);
      found.set(family.idOf(row.value.key), row.value.value);
    }
    return success(found);
  }

  /** Returns a local copy of records that are read again and again. */
  mirror<T>(source: RecordRange<T>): RecordMirror<T> {
    return new RecordMirror(recordClientOf(this.#bridge), source);
  }

  async put<T>(ref: RecordRef<T>, value: T, expiry: Expiry = {}): Promise<Result<unknown, string>> {
    if (this.#fence !== undefined) return this.transact(async (tx) => tx.put(ref, value, expiry));
    return withReason(await this.byName(ref.codec).put(ref.name, value, expiry));
  }

  async delete(ref: RecordRef<unknown>): Promise<Result<unknown, string>> {
    if (this.#fence !== undefined) return this.transact(async (tx) => tx.delete(ref));
    return withReason(await this.byName(bytes).delete(ref.name));
  }

  /** Runs `body` as a transaction, and again after a conflict. */
  async transact<T>(body: (tx: RecordTransaction) => Promise<T>): Promise<Result<T, string>> {
    const fence = this.#fence;
    const done = await this.byName(bytes).transact(async (raw) => {
      const tx = new RecordTransaction(raw);
      const isFenced = fence !== undefined && (await tx.get(fence.record))?.term !== fence.term;
      return isFenced ? failure('another peer is the manager now') : success(await body(tx));
    });
    return done.ok ? done.value : failure(reasonOf(done.error));
  }
}

export class RecordTransaction {
  readonly #tx: Transaction<string, Uint8Array>;

  constructor(tx: Transaction<string, Uint8Array>) {
    this.#tx = tx;
  }

  async get<T>({ name, codec }: RecordRef<T>): Promise<T | undefined> {
    const value = await this.#tx.get(name);
    return value && codec.decode(value);
  }

  async list<T>(family: RecordFamily<T>): Promise<ReadonlyMap<string, T>> {
    const rows = await this.#tx.range({ prefix: family.prefix });
    return new Map(rows.map(({ key, value }) => [family.idOf(key), family.codec.decode(value)]));
  }

  put<T>({ name, codec }: RecordRef<T>, value: T, expiry: Expiry = {}): void {
    this.#tx.put(name, codec.encode(value), expiry);
  }

  delete({ name }: RecordRef<unknown>): void {
    this.#tx.delete(name);
  }
}

/** Resolves with the current records of a mirror by their ids, or with undefined while the store is unreachable. */
export function readMirror<T>(mirror: RecordMirror<T>): Promise<ReadonlyMap<string, T> | undefined> {
  return new Promise((done) => mirror.read((rows) => done(rows && valuesOf(rows))));
}

export function valuesOf<T>(rows: Mirrored<T>): ReadonlyMap<string, T> {
  return new Map([...rows].map(([id, { value }]) => [id, value]));
}

/** Returns a client for pure code. The bridge must lead to the port `records` of the peer. */
export function recordClientOf(bridge: Bridge): RecordClient {
  const client: RecordClient = new RecordClient(({ command, timeoutMs, tag }) => {
    void bridge.call(command, timeoutMs).then((reply) => client.onReply({ ...reply, tag }));
  });
  return client;
}

function withReason<T>(result: Result<T, StoreError>): Result<T, string> {
  return result.ok ? result : failure(reasonOf(result.error));
}

function reasonOf({ kind, message }: StoreError): string {
  return kind === 'unknown' ? `${outcomeIsOpen}, because the store has not confirmed the change in time` : message;
}
