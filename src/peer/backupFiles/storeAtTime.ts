import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Key } from '../../foundation/base/index.ts';
import {
  changesAfter,
  currentSnapshots,
  type Snapshot,
  snapshotsOf,
  storePart,
} from '../../management/backup/index.ts';
import { LogProgress, lastTimeUpTo, lastVersionAt, timeOfVersion } from '../../store/state/index.ts';
import { IncompleteKey } from './changedRows.ts';
import { type FetchedPieces, fetchPieces, problemOf, type SnapshotReader } from './changePieces.ts';
import type { BeforeWrite } from './fileLines.ts';
import { type Origin, readOrigin } from './storeFiles.ts';
import { continuingChunks, replayStore } from './storeReplay.ts';

/** The date of a backup may be this much later than its versions. It is downloaded to see whether it precedes one. */
const clockSkewMsMax = 60_000;

export interface StoreQuery {
  readonly repository: SnapshotReader;
  readonly snapshots: readonly Snapshot[];
  /** The id of the system whose store it is. */
  readonly system: string;
  readonly atMs: number;
  /** The last version, if that lies within the millisecond. */
  readonly version?: number | undefined;
  /** The time of the next backup, if a later system has made that. */
  readonly nextMs?: number | undefined;
  /** An empty folder. */
  readonly scratch: string;
  readonly beforeWrite: BeforeWrite;
  /** Whether a stored key is wanted. */
  selects(key: Key): boolean;
}

export interface Damage {
  /** A clause. */
  readonly text: string;
  /** That of the base backup from which it was met. */
  readonly chain: number | undefined;
}

export interface FetchedStore {
  /** `readStoreFiles` reads it. */
  readonly directory: string;
  /** Damage that the restore found and worked around. */
  readonly damage: Damage | undefined;
}

/** The backups do not reach a time. The message is a clause. */
export class StoreRefusal extends Error {
  /** The last time before it that works; undefined if there is none. */
  readonly lastMs: number | undefined;
  readonly damage: Damage | undefined;

  constructor(atMs: number, { lastMs, nextMs, damage }: Findings) {
    const cause =
      damage === undefined
        ? 'the backups of the store do not have'
        : `${damage.text}. So the store cannot be restored to`;
    const last =
      lastMs === undefined ? '' : ` The last time before it that works is ${new Date(lastMs).toISOString()}.`;
    const next = nextMs === undefined ? '' : ` The next backup is from ${new Date(nextMs).toISOString()}.`;

    super(`${cause} ${new Date(atMs).toISOString()}.${last}${next}`.slice(0, -1));
    this.lastMs = lastMs;
    this.damage = damage;
  }
}

interface Findings {
  lastMs?: number | undefined;
  nextMs?: number | undefined;
  damage?: Damage | undefined;
}

/** Downloads a base backup and its changes, and writes the keys as they were at a time. Throws a `StoreRefusal`. */
export function fetchStore(query: StoreQuery): Promise<FetchedStore> {
  return new StoreSearch(query).run();
}

class StoreSearch {
  readonly #query: StoreQuery;
  readonly #findings: Findings = {};
  /** By the id of the newest snapshot of a series. */
  readonly #fetched = new Map<string, FetchedPieces>();

  constructor(query: StoreQuery) {
    this.#query = query;
  }

  /** An older base backup serves if the nearest one is damaged, or has ended just after the time. */
  async run(): Promise<FetchedStore> {
    const { snapshots, system, atMs, version, nextMs, scratch } = this.#query;
    const bases = currentSnapshots(snapshotsOf(snapshots, system, storePart)).filter(
      ({ chain }) => chain !== undefined,
    );
    const target = join(scratch, 'result');
    this.#findings.nextMs = bases.findLast(({ fromMs }) => fromMs > atMs)?.fromMs ?? nextMs;

    for (const base of bases.filter(({ fromMs }) => fromMs <= atMs + (version === undefined ? 0 : clockSkewMsMax))) {
      const outcome = await this.#replayFrom(base, target);
      if (outcome === 'done') return { directory: target, damage: this.#findings.damage };
      if (outcome === 'ends before') break;
    }

    throw new StoreRefusal(atMs, this.#findings);
  }

  get #lastVersion(): number {
    return this.#query.version ?? lastVersionAt(this.#query.atMs);
  }

  async #replayFrom(snapshot: Snapshot, target: string): Promise<'done' | 'ends before' | 'unusable'> {
    const { repository, atMs, version, scratch, beforeWrite, selects } = this.#query;
    const base = join(scratch, 'base');
    for (const folder of [base, target]) await rm(folder, { recursive: true, force: true });

    await beforeWrite(snapshot.bytes);
    const damage = await problemOf(() => repository.restore(snapshot.id, base));
    const origin = damage === undefined ? await readOrigin(base) : undefined;
    this.#noteDamage(snapshot, damage);
    if (origin === undefined) return 'unusable';

    const firstMs = Math.max(snapshot.fromMs, ...origin.map(({ version }) => timeOfVersion(version)));
    if (version === undefined ? firstMs > atMs : origin.some((place) => place.version > version)) {
      this.#findings.nextMs = firstMs;
      return 'unusable';
    }

    const { pieces, closedVersion } = await this.#fetchChanges(snapshot, origin);
    const lastMs = lastTimeUpTo(closedVersion);
    const isReached = closedVersion >= this.#lastVersion;
    if (!isReached && (version !== undefined || atMs > firstMs)) {
      this.#findings.lastMs = Math.max(firstMs, lastMs);
      return 'ends before';
    }

    try {
      // At its first time a base backup is whole by itself, and a part of the changes would not be.
      const moment = { atMs, lastVersion: this.#lastVersion };
      await replayStore({ base, origin, pieces: isReached ? pieces : [], ...moment, target, beforeWrite, selects });
      return 'done';
    } catch (error) {
      if (!(error instanceof IncompleteKey)) throw error;

      this.#noteDamage(snapshot, error.message);
      return 'unusable';
    }
  }

  /** Returns the pieces up to the time or to a gap, and the last version that they reach. */
  async #fetchChanges(base: Snapshot, origin: Origin): Promise<{ pieces: readonly string[]; closedVersion: number }> {
    const { snapshots } = this.#query;
    const progress = new LogProgress(origin);
    const pieces: string[] = [];

    for (const series of changesAfter(snapshots, base)) {
      if (progress.closedVersion >= this.#lastVersion) break;

      const { paths, damage } = await this.#fetchSeries(series);
      for await (const _chunk of continuingChunks(progress, paths));
      pieces.push(...paths);

      const isShort = series.toMs >= base.fromMs && lastTimeUpTo(progress.closedVersion) < series.toMs;
      this.#noteDamage(base, damage ?? (isShort ? 'a snapshot with changes of the store is missing' : undefined));
    }

    return { pieces, closedVersion: progress.closedVersion };
  }

  #noteDamage({ chain }: Snapshot, text: string | undefined): void {
    if (text !== undefined) this.#findings.damage ??= { text, chain };
  }

  async #fetchSeries(newest: Snapshot): Promise<FetchedPieces> {
    const { repository, snapshots, scratch, beforeWrite } = this.#query;
    const known = this.#fetched.get(newest.id);
    if (known !== undefined) return known;

    await beforeWrite(newest.bytes);
    const fetched = await fetchPieces(repository, snapshots, newest, join(scratch, 'changes'));
    this.#fetched.set(newest.id, fetched);
    return fetched;
  }
}
