/** The format of backups: the content of a store as a stream of pieces with checksums. */
export { type Amount, amountIn } from './amount.ts';
export { changesAfter, endOfStore, expiredChanges } from './changeSeries.ts';
export { FolderTimer } from './folderTimer.ts';
export { interimPauseMs, isInterim } from './interim.ts';
export {
  archiveMagic,
  archiveMagics,
  archiveMagicWithFieldExpiries,
  archiveMagicWithRecords,
  archiveMagicWithStreams,
  folderKeepFactorMax,
  pieceBytesGoal,
  trialBytesDefault,
} from './limits.ts';
export {
  isOfRound,
  type Round,
  type SeriesStart,
  singleSnapshot,
  startSeries,
  uploadPauseMs,
} from './newSeries.ts';
export { type ArchivedCell, type BackupRecord, PieceWriter } from './piece.ts';
export { PieceReader } from './pieceReader.ts';
export { isBucketAhead, lockEndMs, protectionPauseMs, stateIdLength, stateIdPattern } from './protection.ts';
export {
  ancestorsAt,
  inheritedSnapshot,
  lastWriters,
  otherWriter,
  roundTimes,
  snapshotAt,
  wasRepeated,
} from './recoveryChoice.ts';
export {
  addressForms,
  locationOf,
  pathStyleOf,
  type RepositoryAccess,
  type RepositoryLocation,
  withoutRegion,
} from './repositoryAddress.ts';
export { expiredImages, expiredSnapshots, keptCount, removalBatches } from './retention.ts';
export { isPruningDue, isRoundDue, type LastPruning, nextRound, type RoundTimes, RunClock } from './schedule.ts';
export { isSuccessor, newestFirst, nextSequence, type Sequenced, sequenceOf } from './sequence.ts';
export { Sequencer } from './sequencer.ts';
export {
  type BackupPart,
  beginningOf,
  changesPart,
  currentSnapshots,
  formatTag,
  labelIn,
  type RepositoryState,
  type Snapshot,
  type SnapshotLabel,
  snapshotsOf,
  storePart,
  systemPart,
  type TrialOutcome,
  tagsOf,
} from './snapshot.ts';
export { type SystemRecord, savedRecordsIn } from './systemRecord.ts';
export { countTrials, deferredTrials, isChecked, type TrialAccounts } from './trials.ts';
