import type { Key } from '../../../foundation/base/index.ts';
import type { Row } from '../../../management/backup/lines/index.ts';
import { lastTimeUpTo, lastVersionAt } from '../../../store/state/index.ts';
import { type Damage, type FetchedStore, readStoreFiles, StoreRefusal } from '../../backupFiles/index.ts';
import { markStore, saveChangesNow } from '../changeLog/index.ts';
import type { Root } from '../core/root.ts';
import { closedVersionOf, newChain, noRepository, type Scratch, type SystemRepository } from '../repository/index.ts';
import type { RunContext } from '../workflows/index.ts';
import { fetchSavedStore } from './savedStore.ts';

/** One attempt of a restore. */
export type Attempt = Pick<RunContext<unknown, unknown>, 'signal' | 'say'>;

export interface SavedKeysQuery {
  /** The name of their store, for messages. */
  readonly store: string;
  /** Milliseconds since 1970. */
  readonly atMs: number;
  /** The last version, if that lies within the millisecond. */
  readonly version?: number | undefined;
  /** The local backups come before the repository. Otherwise they count only without one. */
  readonly prefersLocal?: boolean | undefined;
  selects(key: Key): boolean;
}

/** Some keys of a past time. They can be read until their attempt ends. */
export interface SavedKeys {
  rows(): AsyncGenerator<Row>;
  /** BACKUP-13: throws unless the backups will have the state that a restore replaces. */
  requireUndo(): Promise<void>;
}

/** The backups of the store, as a restore uses them. Each method throws a sentence if it fails. */
export interface StoreBackups {
  fetch(query: SavedKeysQuery, attempt: Attempt): Promise<SavedKeys>;
  /** Saves all changes up to now. Returns their last version. */
  saveNow(signal: AbortSignal): Promise<number>;
  /** Returns a version above those of all finished writes, and below those of all later ones. */
  mark(): Promise<number>;
}

export interface RepositoryBackupsInit {
  readonly root: Root;
  readonly repository: SystemRepository;
  readonly scratch: Scratch;
}

/** The snapshots and the change log in the repository. */
export class RepositoryBackups implements StoreBackups {
  readonly #init: RepositoryBackupsInit;

  constructor(init: RepositoryBackupsInit) {
    this.#init = init;
  }

  saveNow(signal: AbortSignal): Promise<number> {
    return saveChangesNow(this.#init.root, this.#init.repository, signal);
  }

  mark(): Promise<number> {
    return markStore(this.#init.root);
  }

  async fetch(query: SavedKeysQuery, attempt: Attempt): Promise<SavedKeys> {
    const { repository } = this.#init;
    const { store, atMs } = query;
    await repository.read();

    const isSaved = (version: number): boolean => (query.version ?? lastVersionAt(atMs)) <= version;
    if (!isSaved(closedVersionOf(repository.record?.changes)) && !isSaved(await this.saveNow(attempt.signal)))
      throw new Error(`${textOf(atMs)} is in the future`);

    await attempt.say(`Reading the backups of ${store} up to ${textOf(atMs)}.`);
    const outcome = await this.#read(query, attempt.signal);
    if (outcome.damage !== undefined) await this.#onDamage(outcome.damage, attempt);
    if (outcome instanceof StoreRefusal) throw outcome;

    return {
      rows: () => readStoreFiles(outcome.directory),
      requireUndo: () => this.#requireUndo(outcome.damage !== undefined, attempt.signal),
    };
  }

  /** The files stay until the signal aborts. */
  async #read(
    { atMs, version, selects }: Omit<SavedKeysQuery, 'store'>,
    signal: AbortSignal,
  ): Promise<FetchedStore | StoreRefusal> {
    const { repository, scratch } = this.#init;
    const { order } = repository;
    if (order?.dueMs === undefined) throw new Error(noRepository);

    return fetchSavedStore({
      repository: repository.open(order, signal),
      system: order.system,
      openedMs: repository.record?.openedMs,
      atMs,
      version,
      scratch: await scratch.keep(signal),
      beforeWrite: (bytes) => scratch.requireRoom(bytes).then(() => signal.throwIfAborted()),
      selects,
    });
  }

  /** No later time of its chain could be restored, so the present chain ends there. */
  async #onDamage({ text, chain }: Damage, { say }: Attempt): Promise<void> {
    const { repository } = this.#init;
    const isPresent = repository.record?.changes?.chain === chain;
    if (!isPresent) return say(`Warning: ${text}.`);

    await say(`Warning: ${text}. The whole store is saved again.`);
    await repository.update(({ changes }) => (changes?.chain === chain ? { changes: newChain(changes) } : {}));
  }

  /** After damage the present state is read as a test, because restic does not upload again what its index lists. */
  async #requireUndo(hasMetDamage: boolean, signal: AbortSignal): Promise<void> {
    const atMs = lastTimeUpTo(await this.saveNow(signal));
    const outcome = hasMetDamage ? await this.#read({ atMs, selects: () => false }, signal) : undefined;

    if (outcome instanceof StoreRefusal && outcome.damage !== undefined)
      throw new Error(
        `the present state cannot be saved first: ${outcome.damage.text}. Delete the files that restic check --read-data names, and run restic rebuild-index and selfman backups now`,
      );
  }
}

export function textOf(atMs: number): string {
  return new Date(atMs).toISOString();
}
