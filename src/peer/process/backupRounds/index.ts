/** Scheduled backups into the repository, and their pruning. */

export { RepositoryService } from './repositoryService.ts';
