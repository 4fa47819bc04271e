import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { newestFirst, type Snapshot, type SnapshotLabel } from '../../../management/backup/index.ts';
import { RepositoryError, type SnapshotStore } from '../../../management/backup/repository/index.ts';
import { resticMsMax } from '../limits.ts';

/** The files of a snapshot, by their names. It has no folders. */
export type SavedFiles = ReadonlyMap<string, Uint8Array>;

const idDigits = 64;

/** Models a repository of restic that all peers reach. Each request takes time, and some fail. */
export class RepositoryModel {
  /** The share of the requests that fail. A failed backup may have left its snapshot. */
  failureShare = 0;
  readonly #snapshots = new Map<string, { readonly snapshot: Snapshot; readonly files: SavedFiles }>();
  #lastId = 0;

  /** The newest first. */
  get snapshots(): readonly Snapshot[] {
    return [...this.#snapshots.values()].map(({ snapshot }) => snapshot).sort(newestFirst);
  }

  /** It takes no time. */
  add(label: SnapshotLabel, files: SavedFiles = new Map()): Snapshot {
    const snapshot = { ...label, id: String(++this.#lastId).padStart(idDigits, '0') };
    this.#snapshots.set(snapshot.id, { snapshot, files });

    return snapshot;
  }

  /** Returns what a peer gets in place of restic. */
  open(signal: AbortSignal | undefined): SnapshotStore {
    const request = async <T>(act: () => T): Promise<T> => {
      await this.#travel(signal);
      const result = act();
      await this.#travel(signal);

      return result;
    };

    return {
      prepare: () => this.#travel(signal),
      probe: () => this.#travel(signal),
      tidy: () => this.#travel(signal),
      list: () => request(() => ({ snapshots: [...this.snapshots], damage: undefined })),
      save: (label, directory) => request(() => this.add(label, filesIn(directory))),
      restore: (id, directory, names = []) => request(() => this.#restore(id, directory, names)),
      remove: (ids) => request(() => this.#remove(ids)),
    };
  }

  #restore(id: string, directory: string, names: readonly string[]): void {
    const { files } = this.#snapshots.get(id) ?? {};
    if (files === undefined) throw new RepositoryError('damaged', `there is no snapshot ${id}`);

    mkdirSync(directory, { recursive: true });
    for (const [name, bytes] of files)
      if (names.length === 0 || names.includes(name)) writeFileSync(join(directory, name), bytes);
  }

  #remove(ids: readonly string[]): boolean {
    for (const id of ids) this.#snapshots.delete(id);

    return true;
  }

  async #travel(signal: AbortSignal | undefined): Promise<void> {
    await pause(Math.random() * resticMsMax, undefined, { signal });

    if (Math.random() < this.failureShare) throw new RepositoryError('other', 'the repository does not answer');
  }
}

function filesIn(directory: string): SavedFiles {
  return new Map(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name))]));
}
