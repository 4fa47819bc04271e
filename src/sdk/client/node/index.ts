/** The store for programs that are not peers: `connect`, codecs and layers. It loads no peer and no native module. */

export { type Bytes, type Key, orThrow as must, type Range, type Result } from '../../../foundation/base/index.ts';
export type { Integer, OperationId, Problem } from '../../../store/command/index.ts';
export type { CommitWay } from '../../../store/router/index.ts';
export {
  type AffectedKeys,
  type Bound,
  bytes,
  bytesKey,
  type Change,
  type Entry,
  type EventualOptions,
  type EventualPutOptions,
  json,
  type KeyCodec,
  type LockNews,
  type Moment,
  type Page,
  type PutOptions,
  type RangeQuery,
  type ReadOptions,
  type SnapshotQuery,
  type Store,
  type StoreError,
  type StoreView,
  type Transaction,
  type TransactionReadOptions,
  type TransactOptions,
  type Tuple,
  type TuplePart,
  text,
  textKey,
  tupleKey,
  type ValueCodec,
  type Watch,
  type WatchQuery,
} from '../index.ts';
export {
  Blobs,
  deleteRange,
  type IndexedEntry,
  IndexedTable,
  Pages,
  type Places,
  Queue,
  type TokenPage,
} from '../layers/index.ts';
export type { PhaseName, PhaseState } from '../remote/index.ts';
export { type Client, ConnectError, type ConnectOptions, connect } from './connect.ts';
export type { Phase } from './phase.ts';
