/** Scheduled backups into the repository, and their pruning. */

export { newSystemAdvice, Recovery, withRecovery } from './recovery.ts';
export { RepositoryService } from './repositoryService.ts';
