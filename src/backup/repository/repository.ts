import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { attempt } from '../../base/index.ts';
import { formatTag, labelIn, type RepositoryAccess, type Snapshot, type SnapshotLabel, tagsOf } from '../index.ts';
import {
  forgottenMax,
  listMsMax,
  lockMsMax,
  lockRetryMs,
  readAttemptsMax,
  repackedMax,
  stallMsMax,
  transferMsMax,
} from './limits.ts';
import { RepositoryError, reasonIn } from './repositoryError.ts';
import { type ResticOutput, type ResticRequest, runRestic } from './resticProcess.ts';

export interface RepositoryOptions {
  /** A folder for the cache of restic; missing: it has none. */
  readonly cache?: string | undefined;
  /** Ends all work. */
  readonly signal?: AbortSignal | undefined;
}

/** A line of `restic backup --json`. */
interface Progress {
  readonly bytes_done?: number;
  readonly files_done?: number;
  readonly snapshot_id?: string;
}

/** All methods reject with a `RepositoryError`. Those that read take no lock, and write nothing (BACKUP-2). */
export class Repository {
  readonly #access: RepositoryAccess;
  readonly #signal: AbortSignal | undefined;
  readonly #cacheWords: readonly string[];

  constructor(access: RepositoryAccess, { cache, signal }: RepositoryOptions = {}) {
    this.#access = access;
    this.#signal = signal;
    this.#cacheWords = cache === undefined ? ['--no-cache'] : ['--cache-dir', cache];
  }

  /** Creates the repository, unless it exists. */
  async prepare(): Promise<void> {
    try {
      await this.#run(['cat', 'config', '--no-lock', '--no-cache'], { msMax: listMsMax });
    } catch (error) {
      if (!isOfKind(error, 'no repository')) throw error;
      await this.#run(['init', '--no-cache'], { msMax: listMsMax });
    }
  }

  /**
   * Returns the snapshots of all systems, the newest first. `damage` says why one is unreadable. It may be the newest, so
   * a restore must not choose by itself then.
   */
  async list(): Promise<{ readonly snapshots: readonly Snapshot[]; readonly damage: string | undefined }> {
    const words = ['snapshots', '--json', '--no-lock', '--tag', formatTag, ...this.#cacheWords];
    const { output, warnings } = await this.#run(words, { msMax: listMsMax });

    const found: readonly { id: string; tags: string[] }[] = JSON.parse(output) ?? [];
    const snapshots = found.flatMap(({ id, tags }) => {
      const label = labelIn(tags);
      return label === undefined ? [] : { ...label, id };
    });

    // A pruning may remove a snapshot while it is listed.
    const skipped = warnings.split('\n').filter((line) => /load snapshot|^Ignoring/.test(line));
    const damaged = skipped.filter((line) => !/does not exist|no such file/.test(line));
    return { snapshots: snapshots.sort((a, b) => b.toMs - a.toMs), damage: reasonIn(damaged.join('\n')) };
  }

  /**
   * Saves `paths` within a directory, which becomes the root of the snapshot. The directory must not be empty, and no
   * application may be able to change it. A file with the inode, size and times of the last backup of these paths is not
   * read again. The `id` of the result may be a prefix.
   */
  async save(label: SnapshotLabel, directory: string, paths: readonly string[] = ['.']): Promise<Snapshot> {
    let id: string | undefined;
    let done = 0;
    const onLine = (line: string): boolean => {
      const progress: Progress = attempt(() => JSON.parse(line)) ?? {};
      const before = done;
      id ??= progress.snapshot_id;
      done = (progress.bytes_done ?? 0) + (progress.files_done ?? 0);
      return done !== before;
    };

    const words = ['backup', '--json', '--host', label.name, '--tag', tagsOf(label).join(), '--', ...paths];
    try {
      await this.#write(words, { cwd: directory, msMax: stallMsMax, onLine }, lockMsMax);
    } catch (error) {
      if (isOfKind(error, 'incomplete') && id !== undefined)
        await this.#write(['forget', id], { msMax: listMsMax }, lockMsMax);
      throw error;
    }

    if (id === undefined) throw new RepositoryError('other', 'restic has made no snapshot');
    return { ...label, id };
  }

  /**
   * Writes the files of a snapshot into an empty or missing directory, and compares them with their checksums. Everything
   * comes from the repository, and nothing from the cache. After a failure the caller removes the directory.
   */
  async restore(id: string, directory: string): Promise<void> {
    const words = ['restore', '--no-lock', '--no-cache', '--quiet', '--verify', '--target', directory, '--', id];
    await besidePruning(async (isRepeated) => {
      if (isRepeated) await removeContent(directory);
      await this.#run(words, { msMax: transferMsMax });
    });
  }

  /** Reads a whole snapshot and compares it with its checksums. It needs no room on the disk. */
  async verify(id: string): Promise<void> {
    const words = ['dump', '--no-lock', '--no-cache', '--', id, '/'];
    await besidePruning(() => this.#run(words, { msMax: transferMsMax, dropsOutput: true }));
  }

  /** Removes snapshots and the data that only they have. Returns false if a backup runs, which has priority. */
  async remove(ids: readonly string[]): Promise<boolean> {
    const words = ['forget', '--quiet', '--prune', '--max-repack-size', repackedMax, ...ids.slice(0, forgottenMax)];
    try {
      await this.#write(words, { msMax: transferMsMax }, lockRetryMs);
      return true;
    } catch (error) {
      if (isOfKind(error, 'locked')) return false;
      throw error;
    }
  }

  /** Waits up to `waitMs` for the lock. */
  async #write(words: readonly string[], request: Omit<ResticRequest, 'access' | 'words'>, waitMs: number) {
    const endMs = performance.now() + waitMs;
    for (let isFirst = true; ; isFirst = false) {
      try {
        return await this.#run([...this.#cacheWords, ...words], request);
      } catch (error) {
        if (!isOfKind(error, 'locked') || (!isFirst && performance.now() > endMs)) throw error;
      }

      // This removes only the locks of programs that have ended.
      await this.#run(['unlock', '--no-cache'], { msMax: listMsMax });
      await pause(lockRetryMs, undefined, { signal: this.#signal });
    }
  }

  #run(words: readonly string[], request: Omit<ResticRequest, 'access' | 'words'>): Promise<ResticOutput> {
    return runRestic({ ...request, access: this.#access, words, signal: this.#signal });
  }
}

/** Reads take no lock, so a pruning may move their data to other files. The next attempt has the new index. */
async function besidePruning(read: (isRepeated: boolean) => Promise<unknown>): Promise<void> {
  for (let attempts = 1; ; attempts++) {
    try {
      await read(attempts > 1);
      return;
    } catch (error) {
      if (!isOfKind(error, 'missing file') || attempts === readAttemptsMax) throw error;
    }
  }
}

async function removeContent(directory: string): Promise<void> {
  const names = await readdir(directory).catch(() => []);
  for (const name of names) await rm(join(directory, name), { recursive: true });
}

function isOfKind(error: unknown, kind: RepositoryError['kind']): boolean {
  return error instanceof RepositoryError && error.kind === kind;
}
