/** Kept folders: the storage that copies files to other peers, with its backups. */

export { storeDumps } from './backup/dumpStorage.ts';
export { type BackupSource, type FilesAtRest, FolderBackups } from './backup/folderBackups.ts';
export { RestoreFetcher, type VerifiedFiles } from './backup/restoreFetcher.ts';
export { Workspace } from './backup/workspace.ts';
export { installCopier } from './copierProcess.ts';
export { mysqlMethod } from './engines/dumpScripts.ts';
export { loadDump, pendingDumps, planDumps } from './engines/dumps.ts';
export { tryDumps, trySqlDumps, UnloadableDump } from './engines/dumpTrials.ts';
export { findEngines } from './engines/engineSearch.ts';
export { type ClaimedFolder, type FolderClaim, otherKindReason } from './folderClaim.ts';
export { FolderClaims } from './folderClaims.ts';
export { KeptFolder } from './keptFolder.ts';
export { replacedKeptMs, replacedPollMs } from './limits.ts';
export { ReplacedExpiry } from './replacedExpiry.ts';
export { preserveSurplus, ReplacedFiles } from './replacedFiles.ts';
