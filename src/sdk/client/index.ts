/** Client library: the store with promises, codecs for keys and values, and safe retries. */

export { ask } from './ask.ts';
export { type Bridge, BridgeComponent, type PeerBridge } from './bridge.ts';
export type { Entry } from './codecs.ts';
export { bytesKey, type KeyCodec, type Moment, type Tuple, type TuplePart, textKey, tupleKey } from './keyCodec.ts';
export type { EventualOptions, EventualPutOptions, PutOptions, ReadOptions } from './options.ts';
export type { Bound, RangeQuery } from './rangeQuery.ts';
export type { SnapshotQuery } from './snapshot.ts';
export { bridgeOf, type Page, Store, type StoreView, type WatchQuery } from './store.ts';
export { type StoreError, storeIsUnavailable } from './storeError.ts';
export { type DetachedTransaction, detachedTransaction } from './transactions/detachedTransaction.ts';
export type { LockNews } from './transactions/eagerLocks.ts';
export type { Transaction, TransactionReadOptions } from './transactions/transaction.ts';
export { TransactionAbort } from './transactions/transactionAbort.ts';
export type { TransactOptions } from './transactions/transactionRetry.ts';
export { bytes, json, text, type ValueCodec } from './valueCodec.ts';
export { type AffectedKeys, type Change, Watch } from './watch.ts';
