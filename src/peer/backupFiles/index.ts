/** Backup files, and the files of the store and of the records in a repository. */

export {
  type BackupSource,
  type Contents,
  checkedRecords,
  checkMagic,
  recordsOf,
  verifyBackupFile,
} from './backupFile.ts';
export { pieceNameOf } from './changePieces.ts';
export type { BeforeWrite } from './fileLines.ts';
export { bytesOfFile, chunksIn, frameOfChunk } from './frames.ts';
export { PreviewFilter } from './previewFilter.ts';
export { policyWithout, policyWithRepository } from './restoredPolicy.ts';
export { type Damage, type FetchedStore, fetchStore, type StoreQuery, StoreRefusal } from './storeAtTime.ts';
export {
  checkStoreFiles,
  type Origin,
  readOrigin,
  readStoreFiles,
  receiveStoreFiles,
  sendStoreFiles,
  writeStoreFiles,
} from './storeFiles.ts';
export { continuingChunks, replayStore, type StoreReplay } from './storeReplay.ts';
export {
  checkSystemFiles,
  partsOf,
  readRecords,
  type SavedSystem,
  type SystemSecrets,
  writeSystemFiles,
} from './systemFiles.ts';
