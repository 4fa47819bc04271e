import { execFile } from 'node:child_process';
import { existsSync, readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Repository } from '../../../backup/repository/index.ts';
import { publish, syncPath } from '../../../disk/index.ts';
import type { Folder, FolderRestore, FolderState, RepositoryOrder } from '../../../hosting/index.ts';
import { filesName } from '../../copier/index.ts';
import { type DataContext, StoreFolder } from '../../data/index.ts';
import { type Owner, remove } from '../../machine/index.ts';
import type { ReplacedFiles } from '../replacedFiles.ts';
import { Workspace } from './workspace.ts';

/** Verified files wait under this name, with the id of their restore, until the record accepts them. */
const verifiedPrefix = 'verified-';

/** The primary's part of a restore (KEEP-10). After a crash each step can be repeated. */
export class FolderRestorer {
  readonly #context: DataContext;
  readonly #name: string;
  readonly #folder: StoreFolder;
  readonly #workspace: Workspace;
  #fetch: { readonly id: string; readonly abort: AbortController; readonly ended: Promise<void> } | undefined;
  fetched: FolderState['fetched'];

  constructor(context: DataContext, record: Folder) {
    this.#context = context;
    this.#name = record.name;
    this.#folder = new StoreFolder(context.stores, record);
    this.#workspace = new Workspace(context, 'restore', record);
  }

  /** Begins to download and verify the files of the record's restore, unless it has. */
  async fetch({ restore, isNew }: Folder, order: RepositoryOrder | undefined, owner: Owner): Promise<void> {
    if (restore?.phase !== 'fetching' || order === undefined || this.#fetch?.id === restore.id) return;
    await this.stop();

    const { id } = restore;
    const abort = new AbortController();
    const report = (result: Pick<FolderRestore, 'problem' | 'warning'>): void => {
      void this.#workspace.remove();
      if (!abort.signal.aborted) this.fetched = { id, ...result };
      this.#context.changed();
    };

    const ended = this.#download(restore, { order, owner, isNew }, abort.signal).then(
      (warning) => report({ warning }),
      ({ message }: Error) => report({ problem: message }),
    );
    this.#fetch = { id, abort, ended };
  }

  /** Puts accepted files in place. No process may use the folder meanwhile. */
  async install({ restore }: Folder, replaced: ReplacedFiles): Promise<void> {
    if (restore?.phase !== 'installing' || !existsSync(this.#verifiedPathOf(restore))) return;

    const files = join(this.#folder.own, filesName);
    const aside = existsSync(files) ? replaced.moveAll() : undefined;
    renameSync(this.#verifiedPathOf(restore), files);

    const parents = aside === undefined ? [] : [dirname(aside), dirname(dirname(aside))];
    for (const folder of [...parents, this.#folder.own, this.#folder.base]) await syncPath(folder);

    if (aside !== undefined) this.#log(`The folder was restored. Its former files stay for a day in ${aside}`);
  }

  /** Removes the files of interrupted restores, except for verified ones that the record may still accept. */
  removeLeftovers(pending: FolderRestore | undefined): void {
    void this.#workspace.remove();

    for (const name of readdirSync(this.#folder.base))
      if (name.startsWith(verifiedPrefix) && name !== verifiedPrefix + pending?.id)
        void remove(join(this.#folder.base, name));
  }

  async stop(): Promise<void> {
    this.#fetch?.abort.abort();
    await this.#fetch?.ended;

    this.#fetch = undefined;
    this.fetched = undefined;
  }

  /** Returns a warning about the files, if there is one. */
  async #download(
    restore: FolderRestore,
    { order, owner, isNew }: { readonly order: RepositoryOrder; readonly owner: Owner; readonly isNew: boolean },
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const workspace = this.#workspace;
    this.removeLeftovers(restore);
    if (existsSync(this.#verifiedPathOf(restore))) return undefined;

    await workspace.download(new Repository(order.access, { signal }), restore.snapshot);

    // After a total loss, one database that was saved damaged must not withhold all other files.
    const warning = await workspace.run('check', owner.isolation, signal).then(
      () => undefined,
      (error: Error) => {
        if (!isNew || signal.aborted) throw error;
        return error.message;
      },
    );

    await workspace.giveTo(this.#context.machine.uidOf(owner));

    // restic does not sync what it writes.
    await promisify(execFile)('sync', ['-f', workspace.folder.base], { signal });
    await publish(workspace.files, this.#verifiedPathOf(restore));

    return warning;
  }

  #verifiedPathOf({ id }: FolderRestore): string {
    return join(this.#folder.base, verifiedPrefix + id);
  }

  #log(line: string): void {
    this.#context.log(this.#name, Buffer.from(`${line}\n`));
  }
}
