/**
 * Selfman: one program that you start on each machine, and the machines become one system that runs itself. This is
 * the main entry point of the package: `Peer.start` makes your program a part of the system.
 */

export { type Bytes, type Key, orThrow as must, type Range, type Result } from '../../base/index.ts';
export type { CellRemains } from '../../cell/index.ts';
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
} from '../../client/index.ts';
export type { Integer, OperationId, Problem } from '../../command/index.ts';
export {
  type BackupReport,
  type CellReport,
  type CopyReport,
  type FigureReport,
  type PeerReport,
  type SelfReport,
  type StatusReport,
  version,
} from '../../httpApi/index.ts';
export {
  Blobs,
  deleteRange,
  type IndexedEntry,
  IndexedTable,
  Pages,
  type Places,
  Queue,
  type TokenPage,
} from '../../layers/index.ts';
export type { CommitWay } from '../../router/index.ts';
export { adoptFolder } from '../../world/real/index.ts';
export { type FolderNote, readNote, seatFolder, seatsIn } from '../folder/index.ts';
export * from './deprecated.ts';
export { examineFolder, type FolderReport, type JournalReport, type Symptom } from './doctor.ts';
export type { LeaveOutcome } from './leaveOutcome.ts';
export type { PeerOptions } from './options.ts';
export { Peer } from './peer.ts';
export type { EndReason } from './startup/startupStatus.ts';
export { StartError } from './startup/startupStatus.ts';
