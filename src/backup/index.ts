/** The format of backups: the content of a store as a stream of pieces with checksums. */
export { type Amount, amountIn } from './amount.ts';
export {
  archiveMagic,
  archiveMagics,
  archiveMagicWithRecords,
  archiveMagicWithStreams,
  pieceBytesGoal,
} from './limits.ts';
export { type ArchivedCell, type BackupRecord, PieceWriter } from './piece.ts';
export { PieceReader } from './pieceReader.ts';
export { inheritedSnapshot, lastWriters, otherWriter, roundTimes, snapshotAt } from './recoveryChoice.ts';
export { addressForms, locationOf, type RepositoryAccess } from './repositoryAddress.ts';
export { expiredImages, expiredSnapshots } from './retention.ts';
export {
  type BackupPart,
  currentSnapshots,
  formatTag,
  labelIn,
  type RepositoryState,
  type Snapshot,
  type SnapshotLabel,
  snapshotsOf,
  storePart,
  systemPart,
  tagsOf,
} from './snapshot.ts';
export { type SystemRecord, savedRecordsIn } from './systemRecord.ts';
