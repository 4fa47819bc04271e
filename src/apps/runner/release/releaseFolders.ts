import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { publish, syncTree } from '../../../foundation/disk/index.ts';
import { makePrivate, remove } from '../machine/index.ts';
import type { PackedRelease } from '../workload/index.ts';
import { unpack } from './archive.ts';
import { findEarlierFolder, folderForNode, isBeyondDoubt } from './earlierFolders.ts';
import { dateFiles } from './fileDates.ts';

/** The services of the machine that release folders need. */
export interface ReleaseFoldersHost {
  /** Resolves when no installation of a previous runner is in progress. */
  readonly isAlone: Promise<void>;
  /** Returns the user of a release; undefined: that of the peer. */
  uidOf(packed: PackedRelease): number | undefined;
  /** Installs the packages of an unpacked release, and makes it read-only. `scratch`: for temporary files. */
  install(packed: PackedRelease, release: string, scratch: string): Promise<void>;
  changed(): void;
}

/** The folders with the files and packages of releases. Each is complete or absent, also after a power loss. */
export class ReleaseFolders {
  readonly #host: ReleaseFoldersHost;
  /** By folder, so that two instances of a release install it once. */
  readonly #installing = new Map<string, { readonly files: string; readonly done: Promise<string> }>();
  /** The folders of earlier versions that stay in use. */
  readonly #adopted = new Set<string>();

  constructor(host: ReleaseFoldersHost) {
    this.#host = host;
  }

  /** The hashes of the releases that are being installed. */
  get installing(): readonly string[] {
    return [...this.#installing.values()].map(({ files }) => files);
  }

  /** Returns the folder of a release. An application with a user of its own has a folder of its own. */
  async folderOf(packed: PackedRelease): Promise<string> {
    const folder = await this.#open(packed);

    // A folder outlasts its release, and the same files may come again after others.
    if (packed.filesMs !== undefined) await dateFiles(folder, packed.filesMs);
    return folder;
  }

  async #open(packed: PackedRelease): Promise<string> {
    const uid = this.#host.uidOf(packed);
    const base = packed.archive.replace(/\.tgz$/, uid === undefined ? '' : `.${uid}`);
    const folder = folderForNode(base);

    const known = this.#installing.get(folder);
    if (known !== undefined) return known.done;
    if (existsSync(folder)) return folder;
    if (this.#adopted.has(base) && existsSync(base)) return base;

    const done = this.#provide(packed, base).finally(() => {
      this.#installing.delete(folder);
      this.#host.changed();
    });

    this.#installing.set(folder, { files: packed.files, done });
    this.#host.changed();
    return done;
  }

  async #provide(packed: PackedRelease, base: string): Promise<string> {
    // A folder that cannot be read is in doubt too.
    if (existsSync(base) && (await isBeyondDoubt(base).catch(() => false))) {
      await syncTree(base);
      this.#adopted.add(base);
      return base;
    }

    try {
      return await this.#install(packed, folderForNode(base));
    } catch (error) {
      // A registry that is down must not stop an application that ran before. Its next start tries again.
      const earlier = findEarlierFolder(base);
      if (earlier === undefined) throw error;
      return earlier;
    }
  }

  async #install(packed: PackedRelease, folder: string): Promise<string> {
    const scratch = `${folder}.new`;
    const release = join(scratch, 'app');
    await this.#host.isAlone;

    // A runner that crashed may have left one.
    await remove(scratch);
    makePrivate(scratch);
    try {
      await unpack(packed.archive, release);
      await this.#host.install(packed, release, scratch);
      await publish(release, folder);
      return folder;
    } finally {
      await remove(scratch);
    }
  }
}
