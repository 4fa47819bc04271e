import { execFile } from 'node:child_process';
import { constants, existsSync, type Stats } from 'node:fs';
import { type FileHandle, lstat, open, opendir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { singlySyncedEntriesMax } from './limits.ts';

/** A program may replace an entry by a link or a pipe while it is opened. */
const openFlags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
const descriptors = '/proc/self/fd';
/** The entry was renamed, replaced or closed to this user, or its name is not UTF-8. */
const unreachableCodes = ['ENOENT', 'ENOTDIR', 'ELOOP', 'ENXIO', 'EAGAIN', 'EACCES', 'EPERM'];

/** `incomplete`: the tree is too large, or an entry could not be opened. */
type Walk = 'complete' | 'incomplete';

/** Syncs a file, or a folder with all that is in it. It follows no link. Rejects if the disk fails. */
export function syncTree(path: string): Promise<void> {
  return new TreeSync(path).run();
}

/** Syncs a tree again and again, also while a program writes to it. Unchanged entries of a small tree are skipped. */
export class TreeSync {
  readonly #path: string;
  readonly #canHoldFolders = existsSync(descriptors);
  /** The stamps of the entries, in the two last complete walks. */
  #earlier: readonly ReadonlySet<string>[] = [new Set(), new Set()];

  constructor(path: string) {
    this.#path = path;
  }

  /** Resolves when all that was written before the call is on the disk. */
  async run(): Promise<void> {
    const stamps = new Set<string>();
    const walk = await this.#walk(this.#path, stamps).catch((error: NodeJS.ErrnoException): Walk => {
      if (unreachableCodes.includes(error.code ?? '')) return 'incomplete';
      throw error;
    });

    if (walk === 'complete') this.#earlier = [this.#earlier[1]!, stamps];
    else await promisify(execFile)('sync', ['-f', this.#path]);
  }

  async #walk(path: string, stamps: Set<string>): Promise<Walk> {
    const stats = await lstat(path);
    const stamp = stampOf(stats);
    stamps.add(stamp);

    // File times are coarse, so a write just after a sync may leave the stamp as it is. The next walk covers that.
    const isSynced = this.#earlier.every((known) => known.has(stamp));
    if (!stats.isDirectory() && (isSynced || !stats.isFile())) return 'complete';

    const handle = await open(path, openFlags);
    try {
      if (stats.isDirectory() && (await this.#walkEntries(this.#held(path, handle), stamps)) === 'incomplete')
        return 'incomplete';

      if (!isSynced) await handle.sync();
      return 'complete';
    } finally {
      await handle.close();
    }
  }

  async #walkEntries(folder: string, stamps: Set<string>): Promise<Walk> {
    const names: string[] = [];
    for await (const { name } of await opendir(folder)) {
      if (stamps.size + names.push(name) > singlySyncedEntriesMax) return 'incomplete';
    }

    for (const name of names) if ((await this.#walk(join(folder, name), stamps)) === 'incomplete') return 'incomplete';
    return 'complete';
  }

  /** Returns a path that leads to an open folder, even if a link takes its place. */
  #held(path: string, { fd }: FileHandle): string {
    return this.#canHoldFolders ? join(descriptors, String(fd)) : path;
  }
}

/** A write through a mapping changes the times too, because a synced page is clean. */
function stampOf({ ino, size, ctimeMs }: Stats): string {
  return `${ino} ${size} ${ctimeMs}`;
}
