import { execFile } from 'node:child_process';
import { existsSync, readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { publish, syncPath } from '../../../../foundation/disk/index.ts';
import type { Folder, FolderRestore } from '../../../hosting/index.ts';
import { filesName } from '../../copier/index.ts';
import { type DataContext, StoreFolder } from '../../data/index.ts';
import { remove } from '../../machine/index.ts';
import type { ReplacedFiles } from '../replacedFiles.ts';
import type { VerifiedFiles } from './restoreFetcher.ts';

/** Verified files wait under this name, with the id of their restore, until the record accepts them. */
const verifiedPrefix = 'verified-';

/** Puts the verified files of a restore into a copied folder (KEEP-10). After a crash each step can be repeated. */
export class FolderRestorer implements VerifiedFiles {
  readonly #context: DataContext;
  readonly #name: string;
  readonly #folder: StoreFolder;

  constructor(context: DataContext, record: Folder) {
    this.#context = context;
    this.#name = record.name;
    this.#folder = new StoreFolder(context.stores, record);
  }

  async prepare(restore: FolderRestore): Promise<boolean> {
    this.removeLeftovers(restore);
    return existsSync(this.#verifiedPathOf(restore));
  }

  async take(restore: FolderRestore, files: string, signal: AbortSignal): Promise<void> {
    // restic does not sync what it writes.
    await promisify(execFile)('sync', ['-f', files], { signal });
    await publish(files, this.#verifiedPathOf(restore));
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
    for (const name of readdirSync(this.#folder.base))
      if (name.startsWith(verifiedPrefix) && name !== verifiedPrefix + pending?.id)
        void remove(join(this.#folder.base, name));
  }

  #verifiedPathOf({ id }: FolderRestore): string {
    return join(this.#folder.base, verifiedPrefix + id);
  }

  #log(line: string): void {
    this.#context.log(this.#name, Buffer.from(`${line}\n`));
  }
}
