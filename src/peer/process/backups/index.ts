/** Backups of the store as files. */

export { backupHost } from './backupHost.ts';
export { BackupSchedule } from './backupSchedule.ts';
export { BackupStatus } from './backupStatus.ts';
export { backupStream } from './backupStream.ts';
