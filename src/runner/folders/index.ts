/** Kept folders: the storage that copies files to other peers, with its backups. */

export { installCopier } from './copierProcess.ts';
export { mysqlMethod } from './engines/dumpScripts.ts';
export { loadDump, pendingDumps } from './engines/dumps.ts';
export { FolderClaims } from './folderClaims.ts';
export { KeptFolder } from './keptFolder.ts';
export { replacedPollMs } from './limits.ts';
export { ReplacedExpiry } from './replacedExpiry.ts';
export { preserveSurplus } from './replacedFiles.ts';
