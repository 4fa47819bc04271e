/** The steps that all backups take, and their retries. */
export { Backoff } from './backoff.ts';
export { BackupCycle, type BackupSteps } from './backupCycle.ts';
