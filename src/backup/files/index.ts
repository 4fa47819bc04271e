/** Backup files, and the files of the store and of the records in a repository. */

export {
  type BackupSource,
  type Contents,
  checkedRecords,
  checkMagic,
  recordsOf,
  verifyBackupFile,
} from './backupFile.ts';
export { type BeforeWrite, checkStoreFiles, readStoreFiles, writeStoreFiles } from './storeFiles.ts';
export {
  checkSystemFiles,
  partsOf,
  readRecords,
  type SavedSystem,
  type SystemSecrets,
  writeSystemFiles,
} from './systemFiles.ts';
