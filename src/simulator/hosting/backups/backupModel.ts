import type { KeptFiles, RepositoryOrder } from '../../../apps/hosting/index.ts';
import { type RepositoryState, singleSnapshot, startSeries } from '../../../management/backup/index.ts';
import type { Ledger } from '../ledger.ts';
import { ChainModel } from './chainModel.ts';
import type { RepositoryModel } from './repositoryModel.ts';

/** Models the off-site backups that runners make: those of databases, and snapshots of folders. */
export class BackupModel extends ChainModel {
  /** The time in which the first backup of a lineage arrives. */
  uploadMs = 0;
  readonly #repository: RepositoryModel;
  readonly #files = new Map<string, readonly number[]>();

  constructor(ledger: Ledger, repository: RepositoryModel) {
    super(ledger);
    this.#repository = repository;
  }

  saveFolder(
    { name, id: data }: KeptFiles,
    writes: readonly number[],
    { system, dueMs, runMs }: RepositoryOrder,
  ): void {
    const repository = this.#repository;
    const start = startSeries(repository.snapshots, { dueMs: dueMs!, runMs }, Date.now());
    const { id } = repository.add({ system, kind: 'folder', name, data, ...singleSnapshot(start), bytes: 1 });

    this.#files.set(id, [...writes]);
  }

  /** Returns the writes in the snapshot of a folder. */
  readFolder(snapshot: string): number[] {
    return [...this.#files.get(snapshot)!];
  }
}

/** Returns the report of a part that was saved and tested in a round. */
export function stateOfRound(dueMs: number): RepositoryState {
  return { fullMs: dueMs, savedMs: dueMs, round: dueMs, bytes: 1, check: { atMs: dueMs, series: String(dueMs) } };
}
