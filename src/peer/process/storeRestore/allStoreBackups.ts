import { join } from 'node:path';
import { storedKeyOf } from '../../../management/backup/lines/index.ts';
import { localApp } from '../../../management/httpApi/index.ts';
import { lastVersionAt } from '../../../store/state/index.ts';
import { readStoreFiles } from '../../backupFiles/index.ts';
import type { LocalStores } from '../changeLog/index.ts';
import {
  type Attempt,
  RepositoryBackups,
  type RepositoryBackupsInit,
  type SavedKeys,
  type SavedKeysQuery,
  type StoreBackups,
  textOf,
} from './storeBackups.ts';

export interface AllStoreBackupsInit extends RepositoryBackupsInit {
  readonly local: LocalStores;
}

/** The repository and the local backups together. The keys of no application are only in the repository. */
export class AllStoreBackups implements StoreBackups {
  readonly #init: AllStoreBackupsInit;
  readonly #offSite: RepositoryBackups;

  constructor(init: AllStoreBackupsInit) {
    this.#init = init;
    this.#offSite = new RepositoryBackups(init);
  }

  mark(): Promise<number> {
    return this.#offSite.mark();
  }

  async saveNow(signal: AbortSignal): Promise<number> {
    if (await this.#hasRepository()) return this.#offSite.saveNow(signal);

    // The mark follows all writes, and the backups may have later versions.
    const mark = await this.mark();
    await this.#init.local.saveNow(signal);
    return mark;
  }

  async fetch(query: SavedKeysQuery, attempt: Attempt): Promise<SavedKeys> {
    if (query.store === localApp) return this.#offSite.fetch(query, attempt);
    if (!(await this.#hasRepository())) return this.#fetchLocal(query, attempt);
    if (!query.prefersLocal) return this.#offSite.fetch(query, attempt);

    return this.#fetchLocal(query, attempt).catch(() => {
      attempt.signal.throwIfAborted();
      return this.#offSite.fetch(query, attempt);
    });
  }

  async #hasRepository(): Promise<boolean> {
    const { repository } = this.#init;
    await repository.read();

    return repository.record?.dueMs !== undefined;
  }

  async #fetchLocal(query: SavedKeysQuery, { signal, say }: Attempt): Promise<SavedKeys> {
    const { local, scratch } = this.#init;
    const { store, atMs, version = lastVersionAt(atMs), selects } = query;
    await local.read();

    const isSaved = local.record?.bases.some(({ toVersion }) => toVersion >= version);
    if (!isSaved && (await local.saveNow(signal)).toVersion < version)
      throw new Error(`${textOf(atMs)} is in the future`);

    await say(`Reading the backups of ${store} up to ${textOf(atMs)}.`);
    const directory = join(await scratch.keep(signal), 'result');
    await local.fetch({ store, atMs, version }, directory, signal);

    return {
      async *rows() {
        for await (const row of readStoreFiles(directory)) if (selects(storedKeyOf(row))) yield row;
      },
      requireUndo: async () => void (await local.saveNow(signal)),
    };
  }
}
