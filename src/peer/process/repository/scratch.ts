import { once } from 'node:events';
import { mkdir, mkdtemp, rm, statfs } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { usableSpaceIn } from '../../../foundation/base/index.ts';
import { size } from '../../../management/httpApi/index.ts';
import { scratchReserveBytes } from './limits.ts';

/** After a cancellation restic may still write for a moment. */
const removal = { recursive: true, force: true, maxRetries: 5 };

/** Returns the folder for all files of the backups to a repository. `data`: the folder of the peer. */
export function repositoryFolderIn(data: string): string {
  return resolve(data, 'repository');
}

/** Private folders for files on their way to or from the repository. */
export class Scratch {
  readonly #root: string;
  readonly #isClean: Promise<void>;

  /** Removes what a crash has left. */
  constructor(root: string) {
    this.#root = root;
    this.#isClean = rm(root, { recursive: true, force: true }).catch(() => undefined);
  }

  /** Passes an empty folder with room for `bytes` to `work`, and removes it afterwards. */
  async use<T>(bytes: number, work: (directory: string) => Promise<T>): Promise<T> {
    await this.requireRoom(bytes);

    const directory = await mkdtemp(join(this.#root, 'files-'));
    return work(directory).finally(() => rm(directory, removal));
  }

  /** Returns an empty folder, which is removed when the signal aborts. */
  keep(until: AbortSignal): Promise<string> {
    return new Promise((resolve, reject) => {
      const hold = async (directory: string): Promise<void> => {
        resolve(directory);
        if (!until.aborted) await once(until, 'abort');
      };

      this.use(0, hold).catch(reject);
    });
  }

  async requireRoom(bytes: number): Promise<void> {
    await this.#isClean;
    await mkdir(this.#root, { recursive: true, mode: 0o700 });

    if (usableSpaceIn(await statfs(this.#root)).freeBytes < bytes + scratchReserveBytes)
      throw new Error(`its disk has no room for a temporary copy, with ${size(scratchReserveBytes)} to spare`);
  }
}
