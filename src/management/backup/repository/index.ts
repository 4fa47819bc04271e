/** A restic repository with labelled snapshots. All its I/O happens in child processes. */

export { Repository, type RepositoryOptions, type SnapshotStore } from './repository.ts';
export { RepositoryError } from './repositoryError.ts';
