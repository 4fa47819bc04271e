import { Repository } from '../../../../management/backup/repository/index.ts';
import type { FolderRestore, FolderState, KeptFiles, RepositoryOrder } from '../../../hosting/index.ts';
import type { DataContext } from '../../data/index.ts';
import type { Owner } from '../../machine/index.ts';
import { nothingDisabled, quietPostgres } from '../engines/quietPostgres.ts';
import { Workspace } from './workspace.ts';

/** The place in which verified files wait until the record accepts them. */
export interface VerifiedFiles {
  /** Removes those of other restores. Returns whether those of this one are there. */
  prepare(restore: FolderRestore): Promise<boolean>;
  /** Stores the files durably, and in one step. */
  take(restore: FolderRestore, files: string, signal: AbortSignal): Promise<void>;
}

type Findings = Pick<FolderRestore, 'problem' | 'warning' | 'disabled'>;

/** Downloads and verifies the files of a restore on the primary (KEEP-10). After a crash that can be repeated. */
export class RestoreFetcher {
  readonly #context: DataContext;
  readonly #verified: VerifiedFiles;
  readonly #workspace: Workspace;
  #fetch: { readonly id: string; readonly abort: AbortController; readonly ended: Promise<void> } | undefined;
  fetched: FolderState['fetched'];

  constructor(context: DataContext, record: KeptFiles, verified: VerifiedFiles) {
    this.#context = context;
    this.#verified = verified;
    this.#workspace = new Workspace(context, 'restore', record);
  }

  /** Begins to download and verify the files of the record's restore, unless it has. */
  async fetch({ restore, isNew }: KeptFiles, order: RepositoryOrder | undefined, owner: Owner): Promise<void> {
    if (restore?.phase !== 'fetching' || order === undefined || this.#fetch?.id === restore.id) return;
    await this.stop();

    const { id } = restore;
    const abort = new AbortController();
    const report = (result: Findings): void => {
      void this.#workspace.remove();
      if (!abort.signal.aborted) this.fetched = { id, ...result };
      this.#context.changed();
    };

    const ended = this.#download(restore, { order, owner, isNew }, abort.signal).then(report, ({ message }: Error) =>
      report({ problem: message }),
    );
    this.#fetch = { id, abort, ended };
  }

  async stop(): Promise<void> {
    this.#fetch?.abort.abort();
    await this.#fetch?.ended;

    this.#fetch = undefined;
    this.fetched = undefined;
    void this.#workspace.remove();
  }

  async #download(
    restore: FolderRestore,
    { order, owner, isNew }: { readonly order: RepositoryOrder; readonly owner: Owner; readonly isNew: boolean },
    signal: AbortSignal,
  ): Promise<Findings> {
    const workspace = this.#workspace;

    // The findings of the earlier attempt are lost, so a copy counts as one of PostgreSQL.
    if (await this.#verified.prepare(restore)) return restore.isCopy ? { disabled: nothingDisabled } : {};

    await workspace.download(new Repository(order.access, { signal }), restore.snapshot);

    // After a total loss, one database that was saved damaged must not withhold all other files.
    const warning = await workspace.run('check', owner.isolation, signal).then(
      () => undefined,
      (error: Error) => {
        if (!isNew || signal.aborted) throw error;
        return error.message;
      },
    );

    const disabled = restore.isCopy ? await quietPostgres(workspace.files) : undefined;
    await workspace.giveTo(this.#context.machine.uidOf(owner));
    await this.#verified.take(restore, workspace.files, signal);

    return { warning, disabled };
  }
}
