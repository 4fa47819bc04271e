/** The state of a cell, and the effect of each command on it. It knows nothing about replication. */
export type { AppliedGroup, CellState, LogPosition, SplitOff, StateRanges } from './cellState.ts';
export {
  type ChangeChunk,
  changeChunk,
  changesIn,
  type LogPlace,
  logPlace,
  type RowChange,
  rowChange,
} from './changeLog/changeChunk.ts';
export { ChangedCollection } from './changeLog/changedCollection.ts';
export { type ChangedKey, ChangedKeys } from './changeLog/changedKeys.ts';
export { ChangeLog } from './changeLog/changeLog.ts';
export { LogProgress, logProgress, type RangeProgress } from './changeLog/logProgress.ts';
export { contentRowsOf } from './collections/contentRows.ts';
export { elementIn, nameOfRow } from './collections/namedRows.ts';
export { isStagingKey, stagingKeyOf } from './collections/stagingKey.ts';
export { early as earlyResult, locked as lockedResult } from './commands/cachedResults.ts';
export type { TransactionFigures } from './figures.ts';
export { expiryInRow, expiryRowOf, expiryRowsFrom } from './hashes/expiryRows.ts';
export { History } from './history.ts';
export { type Item, itemCodec, noExpiry } from './item.ts';
export {
  chunkBytesMax,
  historyBytesMax,
  keyBytesMax,
  largeResultBytesMax,
  leaseMsMax,
  longKeyBytesMax,
  rangeRowsMax,
  reservedKeyBytesMax,
  resultBytesMax,
  streamBlockEntries,
  streamNameBytesMax,
  valueBytesMax,
} from './limits.ts';
export type { MergeStage } from './mergeStage.ts';
export { needsStaging } from './multiCell/collectionTasks.ts';
export { joinResults, joinScores } from './multiCell/joinCombinations.ts';
export type { MultiCellCommand } from './multiCell/multiCellCommand.ts';
export { planMultiCell, problemOf } from './multiCell/multiCellPlan.ts';
export { joinStreams } from './multiCell/streamTasks.ts';
export { type DraftedEntry, hasScript } from './scripts/entryDraft.ts';
export { type Fetch, RemoteRun, type RunEnd } from './scripts/remoteRun.ts';
export type { ScriptRequest, ScriptResult, ScriptRunner, ScriptStore } from './scripts/scriptRunner.ts';
export { WrittenKeys } from './scripts/writtenKeys.ts';
export { isNodeRow } from './sortedSets/nodeRows.ts';
export { makeState } from './state.ts';
export { homePrefix, metaPrefix, stateRanges } from './stateRanges.ts';
export type { CellRow } from './storage/cellRow.ts';
export { levelInRows, logPlaceIn, metaRow, uncountedSuffix } from './storage/checkpointMeta.ts';
export { restoreRows } from './storage/restoreRows.ts';
export { type RowReader, RowSlots, scanSlot } from './storage/rowSlots.ts';
export {
  isLaidOutByKey,
  itemPrefix,
  layoutIn,
  logicalKey,
  otherLayout,
  overlaid,
  placed,
  rangesInSlot,
  rowsInSlot,
  type SlotLayout,
  slotA,
  slotB,
  slotKey,
  slotRanges,
  slotRow,
} from './storage/slotLayout.ts';
export { rowRange } from './storage/table.ts';
export { levelOfNames, validateKey, validateNamed } from './validation.ts';
export { lastTimeUpTo, lastVersionAt, timeOfVersion } from './versions.ts';
