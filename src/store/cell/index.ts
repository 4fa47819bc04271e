/**
 * A cell is a range of keys whose replicas agree on one log. This package elects leaders, repairs, splits and merges
 * cells.
 */

export type { Member } from './cellConfig.ts';
export { type CellHint, cellHint, cellTopicPrefix } from './cellHint.ts';
export { cellProtocol } from './cellMessages.ts';
export type { CellReport } from './cellReport.ts';
export { CellStatus, type GovernedSettings, type RescueRequest } from './cellStatus.ts';
export { Cells } from './cells.ts';
export { type Failpoint, failpoints, reachFailpoint } from './failpoints.ts';
export { peersThatCount } from './featureLevels.ts';
export { checkpointsIn, originLevelIn } from './journalRecords.ts';
export { changesHoldMs, checkpointBytes, memberDeadMs, memberDeadMsMin, usualReplicas } from './limits.ts';
export {
  compareSpreads,
  type Locality,
  sharedDomains,
  spreadOf,
  tolerableFailures,
} from './placement/failureDomains.ts';
export type { MembersChange } from './placement/membersChange.ts';
export { degreesAllowed, replicasFor } from './placement/replicationFactor.ts';
export type { CellPolicy, MakeState } from './replicaContext.ts';
export { LocalReads, readIndexCommand } from './requests/localReads.ts';
export type { BorderFound } from './splitMerge/borderSearch.ts';
export { absorbedIn, absorberIn, CellDirectory, countUpTo, supersedes } from './splitMerge/cellDirectory.ts';
export { isReservedCell, ledRecordCell } from './splitMerge/reservedCell.ts';
export { type CellRemains, type Examination, inspectCells } from './storage/offlineInspection.ts';
export { type PinnedRow, PinnedSnapshot, type PinReply } from './storage/pinnedSnapshot.ts';
