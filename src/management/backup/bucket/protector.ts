import { assert } from '../../../foundation/base/index.ts';
import { isBucketAhead, lockEndMs } from '../index.ts';
import { Bucket, BucketError, isRefusal } from './bucket.ts';
import { type Catalog, catalogName, decodeCatalog, decodeHead, encodeCatalog, lineOf } from './catalog.ts';
import { catalogBytesMax, dateStepMs, parallelLocksMax, probePauseMs } from './limits.ts';
import { listFiles, type StoredObject } from './listings.ts';
import { lockObject, probeLocks } from './objectLocks.ts';

/** The result of a pass. Times are in milliseconds since 1970, by the clock of the bucket. */
export interface ProtectedState {
  /** The id of its catalog. */
  readonly catalog: string;
  /** When the snapshots were listed. All that existed then can be read at least up to `untilMs`. */
  readonly atMs: number;
  readonly untilMs: number;
}

interface KnownCatalog {
  readonly id: string;
  readonly untilMs: number;
  /** The lines of its snapshots. */
  readonly snapshots: string;
}

/** Locks the live files of one repository, and renews their locks. */
export class Protector {
  readonly #bucket: Bucket;
  #catalog: KnownCatalog | undefined;
  /** The lines of the files that are locked up to one date. They outlast a pass that fails. */
  #locked: { readonly untilMs: number; readonly lines: Set<string> } | undefined;
  /** By the monotonic clock. */
  #probedMs = Number.NEGATIVE_INFINITY;

  constructor(address: string, signal?: AbortSignal) {
    this.#bucket = new Bucket(address, signal);
  }

  /**
   * Makes one pass, which fails beside a pruning. Without new snapshots it takes one request. `lastCatalog`: the id
   * from the last pass of any peer. Rejects with a `BucketError`.
   */
  async protect(protectMs: number, lastCatalog: string | undefined): Promise<ProtectedState> {
    const bucket = this.#bucket;
    if (lastCatalog !== this.#catalog?.id) await this.#load(lastCatalog);

    const startMs = performance.now();
    const snapshots = await listFiles(bucket, 'snapshots/');
    // The date is that of the last page, and the first one may lack a snapshot that was written meanwhile.
    const atMs = bucket.dateMs - Math.floor((performance.now() - startMs) / dateStepMs) * dateStepMs;
    if (isBucketAhead(bucket.dateMs, Date.now()))
      throw new BucketError(
        `the clock of the bucket shows ${new Date(bucket.dateMs).toISOString()}, which is far ahead of this peer`,
      );

    const untilMs = lockEndMs(this.#locked?.untilMs, bucket.dateMs, protectMs);
    await this.#probeIfDue(untilMs);

    if (this.#catalog?.untilMs !== untilMs || this.#catalog.snapshots !== snapshotLines(snapshots)) {
      const files = await this.#listWith(snapshots);
      await this.#lockAll(files, untilMs);
      await this.#writeCatalog({ atMs, untilMs, files });
    }

    return { catalog: this.#catalog!.id, atMs, untilMs };
  }

  /** Anyone with a key can write a catalog, so only the expected one spares requests. */
  async #load(expected: string | undefined): Promise<void> {
    this.#catalog = undefined;
    if (expected === undefined) return;

    const bytes = await this.#bucket.read({ method: 'GET', name: catalogName }, catalogBytesMax).catch((error) => {
      if (!isRefusal(error)) throw error;
    });
    const catalog = bytes && (await decodeCatalog(bytes, expected));
    if (catalog === undefined) return;

    const { untilMs, files } = catalog;
    this.#catalog = { id: expected, untilMs, snapshots: snapshotLines(files) };
    this.#locked = { untilMs, lines: new Set(files.map(lineOf)) };
  }

  async #probeIfDue(untilMs: number): Promise<void> {
    if (performance.now() - this.#probedMs < probePauseMs) return;

    await probeLocks(this.#bucket, untilMs);
    this.#probedMs = performance.now();
  }

  /**
   * Returns all files that some snapshots need. restic writes packs, then their index, then the snapshot, so they are
   * listed the other way round. It removes an index before its packs, so the last listing shows a pruning.
   */
  async #listWith(snapshots: readonly StoredObject[]): Promise<readonly StoredObject[]> {
    const first = [...snapshots, ...(await listFiles(this.#bucket, 'index/'))];
    const all = await listFiles(this.#bucket, '');

    const names = new Set(all.map(({ name }) => name));
    if (!names.has('config')) throw new BucketError('the repository has lost its file config');
    if (first.some(({ name }) => !names.has(name))) throw new BucketError('another program is removing backups');

    return [...first, ...all.filter(({ name }) => !/^(snapshots|index)\//.test(name))];
  }

  async #lockAll(files: readonly StoredObject[], untilMs: number): Promise<void> {
    const before = this.#locked?.untilMs === untilMs ? this.#locked.lines : new Set<string>();
    const lines = new Set(files.map(lineOf).filter((line) => before.has(line)));
    const open = files.filter((file) => !lines.has(lineOf(file)));
    this.#locked = { untilMs, lines };

    const failures: unknown[] = [];
    const work = async (): Promise<void> => {
      for (let file = open.pop(); file !== undefined && failures.length === 0; file = open.pop()) {
        await lockObject(this.#bucket, file, untilMs);
        lines.add(lineOf(file));
      }
    };

    await Promise.all(Array.from({ length: parallelLocksMax }, () => work().catch((error) => failures.push(error))));
    if (failures.length > 0) throw failures[0];
  }

  async #writeCatalog({ atMs, untilMs, files }: Catalog): Promise<void> {
    assert(
      files.every((file) => this.#locked?.lines.has(lineOf(file))),
      'BACKUP-14: a catalog names only locked files',
    );

    const bytes = await encodeCatalog({ atMs, untilMs, files });
    const versionId = await this.#bucket.write(catalogName, bytes);
    await lockObject(this.#bucket, { name: catalogName, versionId }, untilMs);

    this.#catalog = { id: decodeHead(bytes)!.id, untilMs, snapshots: snapshotLines(files) };
  }
}

function snapshotLines(files: readonly StoredObject[]): string {
  return files
    .filter(({ name }) => name.startsWith('snapshots/'))
    .map(lineOf)
    .join('\n');
}
