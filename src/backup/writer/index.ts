/** Reads the data of a running system over HTTP, and writes it to a file. */
export { writeBackup } from './backupWriter.ts';
export { FileSink, type Sink } from './fileSink.ts';
export { SavingError } from './savingError.ts';
export { type BeforeWrite, checkStoreFiles, readStoreFiles, writeStoreFiles } from './storeFiles.ts';
export {
  checkSystemFiles,
  partsOf,
  readRecords,
  type SavedSystem,
  type SystemSecrets,
  writeSystemFiles,
} from './systemFiles.ts';
export { drain, openSource, type Source, type SystemEntry } from './systemSource.ts';
