import { join } from 'node:path';
import { Repository } from '../../../../management/backup/repository/index.ts';
import type { FolderRestore, FolderState, KeptFiles, RepositoryOrder } from '../../../hosting/index.ts';
import { filesName } from '../../copier/index.ts';
import type { DataContext } from '../../data/index.ts';
import { handOver, type Owner } from '../../machine/index.ts';
import { nothingDisabled, quietPostgres } from '../engines/quietPostgres.ts';
import { Workspace } from './workspace.ts';

/** The place in which verified files wait until the record accepts them. */
export interface VerifiedFiles {
  /** Removes those of other restores. Returns whether those of this one are there. */
  prepare(restore: FolderRestore): Promise<boolean>;
  /** Stores the files durably, and in one step. */
  take(restore: FolderRestore, files: string, signal: AbortSignal): Promise<void>;
  /** Only a volume has these. `write` puts a folder `files` into `parent`, and `take` is not needed then. */
  readonly direct?: {
    fill(restore: FolderRestore, signal: AbortSignal, write: (parent: string) => Promise<void>): Promise<void>;
    copyPoint(restore: FolderRestore, parent: string, signal: AbortSignal): Promise<void>;
    /** The check that `take` would make. It may change the files. */
    check(files: string, signal: AbortSignal): Promise<void>;
    /** Whether it can take a copy of the downloaded files beside them. */
    hasRoomFor(bytes: number): boolean;
  };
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
    if (restore?.phase !== 'fetching' || this.#fetch?.id === restore.id) return;
    if (order === undefined && restore.pointOf === undefined) return;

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
    {
      order,
      owner,
      isNew,
    }: { readonly order: RepositoryOrder | undefined; readonly owner: Owner; readonly isNew: boolean },
    signal: AbortSignal,
  ): Promise<Findings> {
    const workspace = this.#workspace;

    // The findings of the earlier attempt are lost, so a copy counts as one of PostgreSQL.
    if (await this.#verified.prepare(restore)) return restore.isCopy ? { disabled: nothingDisabled } : {};

    const { direct } = this.#verified;
    if (restore.pointOf !== undefined)
      return this.#fill(restore, owner, signal, (parent) => direct!.copyPoint(restore, parent, signal));

    const repository = new Repository(order!.access, { signal });
    await workspace.download(repository, restore.snapshot);

    // After a total loss, one database that was saved damaged must not withhold all other files.
    const warning = await workspace.run('check', owner.isolation, signal).then(
      () => undefined,
      (error: Error) => {
        if (!isNew || signal.aborted) throw error;
        return error.message;
      },
    );

    // Without room for the data twice, the checked files go, and are downloaded again into the volume.
    const { bytes, holeBytes = 0 } = restore.snapshot;
    if (direct?.hasRoomFor(bytes - holeBytes) === false) {
      await direct.check(workspace.files, signal);
      await workspace.remove();

      const download = (parent: string): Promise<void> => repository.restoreFolder(restore.snapshot, parent);
      return { warning, ...(await this.#fill(restore, owner, signal, download)) };
    }

    const findings = await this.#adapt(restore, owner, workspace.files);
    await this.#verified.take(restore, workspace.files, signal);
    return { warning, ...findings };
  }

  async #fill(
    restore: FolderRestore,
    owner: Owner,
    signal: AbortSignal,
    write: (parent: string) => Promise<void>,
  ): Promise<Findings> {
    let findings: Findings = {};

    await this.#verified.direct!.fill(restore, signal, async (parent) => {
      await write(parent);
      findings = await this.#adapt(restore, owner, join(parent, filesName));
    });
    return findings;
  }

  async #adapt(restore: FolderRestore, owner: Owner, files: string): Promise<Findings> {
    const disabled = restore.isCopy ? await quietPostgres(files) : undefined;
    if (process.getuid?.() === 0) await handOver(files, this.#context.machine.uidOf(owner) ?? 0);

    return { disabled };
  }
}
