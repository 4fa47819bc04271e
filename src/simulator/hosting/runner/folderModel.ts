import type { Folder, FolderState, RepositoryOrder } from '../../../apps/hosting/index.ts';
import type { Random } from '../../../foundation/base/index.ts';
import { copyMsMax, folderBackupMs, folderWriteMs } from '../limits.ts';
import type { Machine, Surroundings } from '../machine.ts';

/** The files of a folder. They outlive a crash. */
export interface FolderFiles {
  /** Entries of the ledger. */
  writes: number[];
  /** The id of the restore whose files are in place. */
  installed?: string;
}

/** Models a folder with the files of a database in a container. No copy follows it, so only its primary has files. */
export class FolderModel {
  readonly #machine: Machine;
  readonly #random: Random;
  readonly #world: Surroundings;
  #record: Folder;
  /** These times are on the monotonic clock. */
  #fetch: { readonly id: string; readonly dueMs: number } | undefined;
  #writeMs = 0;
  #backupMs = 0;

  constructor(record: Folder, machine: Machine, random: Random, world: Surroundings) {
    this.#record = record;
    this.#machine = machine;
    this.#random = random;
    this.#world = world;
  }

  get record(): Folder {
    return this.#record;
  }

  get files(): FolderFiles | undefined {
    return this.#machine.folders.get(this.#record.id);
  }

  get state(): FolderState {
    const isFetched = this.#fetch !== undefined && performance.now() >= this.#fetch.dueMs;

    return {
      term: this.#record.term,
      hasData: this.files !== undefined,
      hasVolumes: true,
      engine: 'PostgreSQL',
      linked: [],
      settled: [],
      fetched: isFetched ? { id: this.#fetch!.id } : undefined,
      problem: '',
      figures: { bytes: 0, version: 0, lag: {} },
    };
  }

  follow(record: Folder): void {
    const { id, primary, isNew, restore } = record;
    this.#record = record;
    if (primary !== this.#machine.name) return;

    if (isNew && this.files === undefined) this.#machine.folders.set(id, { writes: [] });

    if (restore?.phase !== 'fetching') this.#fetch = undefined;
    else if (this.#fetch?.id !== restore.id)
      this.#fetch = { id: restore.id, dueMs: performance.now() + this.#random.below(copyMsMax) };

    if (restore?.phase === 'installing' && this.files?.installed !== restore.id)
      this.#machine.folders.set(id, {
        writes: this.#world.backups.readFolder(restore.snapshot.id),
        installed: restore.id,
      });
  }

  /** KEEP-1: whether the instance with this claim may use the files. */
  isOpenFor(claim: string | undefined): boolean {
    return this.#record.primary === this.#machine.name && this.#record.openFor === claim;
  }

  /** Lets time pass for the container that uses it. */
  use(repository: RepositoryOrder | undefined): void {
    const nowMs = performance.now();
    const { writes } = this.files!;

    if (nowMs >= this.#writeMs) {
      this.#writeMs = nowMs + folderWriteMs;
      writes.push(this.#world.ledger.newEntry());
    }

    if (nowMs >= this.#backupMs && repository?.dueMs !== undefined) {
      this.#backupMs = nowMs + folderBackupMs;
      this.#world.backups.saveFolder(this.#record, writes, repository);
    }
  }
}
