/** Reads the data of a running system over HTTP, and writes it to a file. */
export { type SavedBackup, writeBackup } from './backupWriter.ts';
export type { CellStream } from './cellStream.ts';
export { FileSink, type Sink } from './fileSink.ts';
export { SavingError } from './savingError.ts';
export { drain, openRecords, openSource, type Source, type SystemEntry } from './systemSource.ts';
