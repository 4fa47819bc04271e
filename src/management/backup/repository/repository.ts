import { once } from 'node:events';
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { attempt } from '../../../foundation/base/index.ts';
import { Bucket } from '../bucket/index.ts';
import {
  locationOf,
  pathStyleOf,
  type RepositoryAccess,
  removalBatches,
  type Snapshot,
  type SnapshotLabel,
  tagsOf,
  withoutRegion,
} from '../index.ts';
import { removeDeadLocks } from './deadLocks.ts';
import {
  listMsMax,
  lockMsMax,
  lockRetryMs,
  quickProbeMsMax,
  readAttemptsMax,
  repackedMax,
  sparseResticVersionMin,
  stallMsMax,
  transferMsMax,
} from './limits.ts';
import { entriesIn, type Listing, listingOf, listWords } from './listing.ts';
import { processorMsOf } from './processorTime.ts';
import { isLockGone, isOlderThan, RepositoryError, versionErrorOf } from './repositoryError.ts';
import { type ResticOutput, type ResticRequest, runRestic } from './resticProcess.ts';
import { cachedSnapshots, trimCache, withTemporaryCache } from './snapshotCache.ts';
import { UnfinishedRuns } from './unfinishedRuns.ts';

type Request = Omit<ResticRequest, 'access' | 'words'>;

const configWords = ['cat', 'config', '--no-lock', '--no-cache'];

export interface RepositoryOptions {
  /** A folder for the cache of restic; missing: it has none. */
  readonly cache?: string | undefined;
  /** Ends all work. */
  readonly signal?: AbortSignal | undefined;
  /** Gets the processor time that restic has used for a backup so far, each time that it reports progress. */
  readonly onProcessorTime?: (ms: number) => void;
}

/** The methods that a peer's own backups use. The hosting world has a model of them. */
export type SnapshotStore = Pick<Repository, 'prepare' | 'probe' | 'list' | 'save' | 'restore' | 'remove' | 'tidy'>;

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
  readonly #cache: string | undefined;
  readonly #cacheWords: readonly string[];
  readonly #runs: UnfinishedRuns | undefined;
  readonly #onProcessorTime: RepositoryOptions['onProcessorTime'];

  constructor(access: RepositoryAccess, { cache, signal, onProcessorTime }: RepositoryOptions = {}) {
    this.#access = access;
    this.#signal = signal;
    this.#onProcessorTime = onProcessorTime;
    this.#cache = cache;
    this.#runs = cache === undefined ? undefined : new UnfinishedRuns(cache);
    this.#cacheWords = cache === undefined ? ['--no-cache'] : ['--cache-dir', cache];
  }

  /** Creates the repository, unless it exists. Its bucket must exist: one that restic creates has no versioning. */
  async prepare(): Promise<void> {
    try {
      await this.#run(configWords, { msMax: listMsMax });
    } catch (error) {
      const pathStyle = pathStyleOf(locationOf(this.#access.address)!);
      if (pathStyle !== undefined && !isOfKind(error, 'wrong key') && !this.#signal?.aborted)
        throw new RepositoryError('other', `the bucket must follow the host. End the address with @${pathStyle}`);

      if (!isOfKind(error, 'no repository')) throw error;
      await this.#create();
    }
  }

  /**
   * Rejects unless the repository exists and answers. That takes one request and no process, unless it fails: then
   * restic decides. After a failure pass `isInDoubt`, because a disk that hangs would block a thread for each call.
   */
  async probe(isInDoubt: boolean): Promise<void> {
    if (isInDoubt || !(await this.#hasConfig())) await this.#run(configWords, { msMax: listMsMax });
  }

  #hasConfig(): Promise<boolean> {
    const { address } = this.#access;
    const late = AbortSignal.timeout(quickProbeMsMax);
    const signal = this.#signal === undefined ? late : AbortSignal.any([this.#signal, late]);
    const isFolder = locationOf(address)!.login === undefined;
    const read = isFolder
      ? stat(join(address, 'config'))
      : new Bucket(address, signal).read({ method: 'GET', name: 'config' });

    return Promise.race([read.then(() => true), once(signal, 'abort').then(() => false)]).catch(() => false);
  }

  async #create(): Promise<void> {
    const { output } = await this.#run(['version'], { msMax: listMsMax });
    const error = versionErrorOf(output);
    if (error !== undefined) throw error;

    await this.#checkBucket();
    await this.#run(['init', '--no-cache'], { msMax: listMsMax });
  }

  /**
   * restic notices a missing bucket only when it asks for its region, so this read names none. Other failures prove
   * nothing, because a provider may require the region.
   */
  async #checkBucket(): Promise<void> {
    const address = withoutRegion(this.#access.address);
    if (address === this.#access.address) return;

    const access = { ...this.#access, address };
    try {
      await runRestic({ access, words: configWords, signal: this.#signal, msMax: listMsMax });
    } catch (error) {
      if (isOfKind(error, 'no bucket')) throw error;
    }
  }

  /**
   * Returns the snapshots of all systems, the newest first. `damage` says why one is unreadable. It may be the newest, so
   * a restore must not choose by itself then. It fails if no snapshot arrives for `silentMsMax`.
   */
  async list(silentMsMax = listMsMax): Promise<Listing> {
    const list = (cache: string) => this.#listThrough(cache, silentMsMax);
    const listing = await (this.#cache === undefined ? withTemporaryCache(list) : list(this.#cache));

    return listing ?? listingOf(await this.#run([...listWords, '--no-cache'], { msMax: silentMsMax }));
  }

  /**
   * restic prints nothing before it has read all snapshots, so only the cache shows its progress. Returns undefined if
   * the disk of the cache is full, where restic would retry each snapshot for a minute.
   */
  async #listThrough(cache: string, msMax: number): Promise<Listing | undefined> {
    let cached = (await cachedSnapshots(cache)).length;
    const hasProgressed = async (): Promise<boolean> => {
      const before = cached;
      cached = (await cachedSnapshots(cache)).length;
      return cached !== before;
    };

    let isFull = false;
    const isHopeless = (errors: string): boolean => (isFull = errors.includes('no space left on device'));

    try {
      const words = [...listWords, '--cache-dir', cache, '--cleanup-cache'];
      const output = await this.#run(words, { msMax, hasProgressed, isHopeless });

      await trimCache(cache, new Set(entriesIn(output).map(({ id }) => id)));
      return listingOf(output);
    } catch (error) {
      if (isFull) return undefined;
      throw error;
    }
  }

  /**
   * Saves `paths` within a directory, which becomes the root of the snapshot. The directory must not be empty, and no
   * application may be able to change it. A file with the inode, size and times of the last backup of these paths is not
   * read again. The `id` of the result may be a prefix.
   */
  async save(label: SnapshotLabel, directory: string, paths: readonly string[] = ['.']): Promise<Snapshot> {
    let id: string | undefined;
    let done = 0;
    const onLine = (line: string, pid: number): boolean => {
      const processorMs = this.#onProcessorTime && processorMsOf(pid);
      if (processorMs !== undefined) this.#onProcessorTime?.(processorMs);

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
   * comes from the repository, and nothing from the cache. After a failure the caller removes the directory. `names`
   * selects some files of its root.
   */
  restore(id: string, directory: string, names: readonly string[] = []): Promise<void> {
    const selection = names.flatMap((name) => ['--include', `/${name}`]);

    return this.#restore(id, directory, selection);
  }

  /** Like `restore`. Sparse files keep their holes, if restic can do that. */
  async restoreFolder(snapshot: Pick<Snapshot, 'id' | 'holeBytes'>, directory: string): Promise<void> {
    await this.#restore(snapshot.id, directory, (await this.keepsHolesOf(snapshot)) ? ['--sparse'] : []);
  }

  /** Whether a snapshot has sparse files that `restoreFolder` does not fill. */
  async keepsHolesOf({ holeBytes }: Pick<Snapshot, 'holeBytes'>): Promise<boolean> {
    if (holeBytes === undefined) return false;

    const { output } = await this.#run(['version'], { msMax: listMsMax });
    return !isOlderThan(sparseResticVersionMin, output);
  }

  async #restore(id: string, directory: string, options: readonly string[]): Promise<void> {
    const words = [
      'restore',
      '--no-lock',
      '--no-cache',
      '--quiet',
      '--verify',
      ...options,
      '--target',
      directory,
      '--',
      id,
    ];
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

  /**
   * Removes snapshots and the data that only they have. Returns false if a backup runs, which has priority. Then some
   * snapshots are left. The data goes after the last ones. `isResumed`: an earlier attempt has not finished, and may have
   * left data without snapshots.
   */
  async remove(ids: readonly string[], isResumed = false): Promise<boolean> {
    const batches = removalBatches(ids);
    const repackLimit = ['--max-repack-size', repackedMax];
    try {
      if (isResumed && batches.length === 0)
        await this.#write(['prune', '--quiet', ...repackLimit], { msMax: transferMsMax }, lockRetryMs);

      for (const batch of batches) {
        const pruning = batch === batches.at(-1) ? ['--prune', ...repackLimit] : [];
        await this.#write(['forget', '--quiet', ...pruning, ...batch], { msMax: transferMsMax }, lockRetryMs);
      }
      return true;
    } catch (error) {
      if (isOfKind(error, 'locked')) return false;
      throw error;
    }
  }

  /** Removes what this peer no longer needs: the locks of its killed runs, and pruned snapshots in its cache. */
  async tidy(): Promise<void> {
    if (this.#runs?.ended().length) await this.removeDeadLocks(performance.now());
    await this.list();
  }

  /** Removes the locks if all of them are dead at this time of the monotonic clock. */
  removeDeadLocks(monotonicMs: number): Promise<void> {
    const restic = async (words: readonly string[]): Promise<string> => {
      const request = { msMax: listMsMax, ...(words[0] === 'cat' && { isHopeless: isLockGone }) };
      return (await this.#run([...words, '--no-lock', '--no-cache'], request)).output;
    };
    return removeDeadLocks(restic, this.#access.address, this.#runs, monotonicMs);
  }

  /** Waits up to `waitMs` for the lock. */
  async #write(words: readonly string[], request: Request, waitMs: number): Promise<ResticOutput> {
    const endMs = performance.now() + waitMs;
    for (let isFirst = true; ; isFirst = false) {
      try {
        return await this.#runWithLock(words, request);
      } catch (error) {
        if (!isOfKind(error, 'locked') || (!isFirst && performance.now() > endMs)) throw error;
      }

      await this.removeDeadLocks(performance.now());
      await pause(lockRetryMs, undefined, { signal: this.#signal });
    }
  }

  async #runWithLock(words: readonly string[], request: Request): Promise<ResticOutput> {
    let pid = 0;
    let noting: Promise<void> | undefined;
    const onStart = (started: number): void => {
      pid = started;
      noting = this.#runs?.add(pid);
    };

    try {
      const output = await this.#run([...this.#cacheWords, ...words], { ...request, onStart }).finally(() => noting);
      if (!output.warnings.includes('error while unlocking')) this.#runs?.remove(pid);
      return output;
    } catch (error) {
      if (isOfKind(error, 'locked')) this.#runs?.remove(pid);
      throw error;
    }
  }

  #run(words: readonly string[], request: Request): Promise<ResticOutput> {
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
