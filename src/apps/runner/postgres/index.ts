/** Copies of PostgreSQL databases, their gates, backups and restores. */

export { DatabaseBackups } from './backup/databaseBackups.ts';
export { DatabaseCopy } from './databaseCopy.ts';
export { retireCopy } from './dataDirectories.ts';
export { Gate } from './gate/gate.ts';
export { frontPostgres, frontRedis } from './gate/storeFronts.ts';
export { convertDirectory } from './image/conversion.ts';
export { type ImageTrial, tryImage, unfitImage } from './image/imageTrial.ts';
export type { ImageRun, ServedDatabase, ServerImage, ServerImages } from './image/serverImage.ts';
export { Installations } from './installations.ts';
export { localFolderIn, localFoldersIn } from './local/localChains.ts';
export { type DatabaseParts, outcomeOf } from './postgresHome.ts';
export { writeLocalCopy } from './restore/localCopy.ts';
export { withScratchFolder } from './scratchFolder.ts';
