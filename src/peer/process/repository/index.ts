/** Access to the backup repository, and its record. */

export { backupPace } from './backupPace.ts';
export { type ChangesRecord, type ChangesTrial, closedVersionOf, hasBase, newChain } from './changesRecord.ts';
export {
  backlogMs,
  probeMs,
  probeRetryMs,
  protectionLateMs,
  recordsCheckMs,
  recoveryBytesMax,
  repositoryTickMs,
  scratchReserveBytes,
  unchangedCheckMs,
} from './limits.ts';
export {
  asClause,
  deferredIn,
  hashOfAddress,
  type PartState,
  type ProbeRecord,
  type RepositoryRecord,
} from './repositoryRecord.ts';
export { repositoryFolderIn, Scratch } from './scratch.ts';
export { noRepository, SystemRepository, type SystemRepositoryInit } from './systemRepository.ts';
export { type UnfinishedRestore, unfinishedIn, withUnfinished } from './unfinishedRestores.ts';
