import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type BackupPart,
  endOfStore,
  inheritedSnapshot,
  lastWriters,
  type RepositoryAccess,
  type Snapshot,
  sequenceOf,
  snapshotAt,
  storePart,
  systemPart,
} from '../../../management/backup/index.ts';
import type { Row } from '../../../management/backup/lines/index.ts';
import { Repository } from '../../../management/backup/repository/index.ts';
import { partText, size } from '../../../management/httpApi/index.ts';
import {
  checkStoreFiles,
  checkSystemFiles,
  fetchStore,
  readRecords,
  readStoreFiles,
  StoreRefusal,
} from '../../backupFiles/index.ts';
import type { Scratch } from '../repository/index.ts';
import type { Attempt } from '../storeRestore/index.ts';
import { planIdOf, snapshotsForPlan } from './planId.ts';
import type { OpenSource, RecoveryChoice, RecoveryPlan, RecoverySource, SavedRecords } from './recoverySource.ts';

/** The snapshots from which a plan is made. */
interface Candidates {
  readonly snapshots: readonly Snapshot[];
  readonly system: Snapshot;
  /** Infinity: the latest. */
  readonly atMs: number;
  readonly allowsMissing: boolean;
}

const listAdvice = 'selfman backups --key FILE lists the times of "all parts" for --at';

export function repositorySources(scratch: Scratch): OpenSource {
  return async (access, attempt) => new RepositorySource(access, attempt, scratch, await scratch.keep(attempt.signal));
}

class RepositorySource implements RecoverySource {
  readonly #repository: Repository;
  readonly #attempt: Attempt;
  readonly #scratch: Scratch;
  readonly #folder: string;
  /** It reads the bucket as it was at a time. */
  readonly #isPast: boolean;
  #records: SavedRecords | undefined;
  /** The folder with the keys, once they are fetched. */
  #keys: string | undefined;

  constructor(access: RepositoryAccess, attempt: Attempt, scratch: Scratch, folder: string) {
    // With the cache each snapshot is downloaded once, however often a recovery lists them.
    this.#repository = new Repository(access, { cache: join(folder, 'cache'), signal: attempt.signal });
    this.#attempt = attempt;
    this.#scratch = scratch;
    this.#folder = folder;
    this.#isPast = access.bucketAt !== undefined;
  }

  async plan(choice: RecoveryChoice, check: (id: string) => Promise<void>): Promise<RecoveryPlan> {
    const from = await this.#candidatesFor(choice);
    const { snapshots, system, allowsMissing } = from;
    const id = planIdOf(system, snapshotOf(from, storePart));
    await check(id);

    await this.#announce(system, from);
    const { saved } = await this.recordsOf({ system }).catch(({ message }: Error) => {
      throw new Error(`${partText(systemPart)}: ${message}. ${listAdvice}`);
    });

    const verified: Snapshot[] = [];
    const missing: BackupPart[] = [];
    let storeAtMs: number | undefined;
    for (const part of saved.parts)
      try {
        const snapshot = snapshotOf(from, part);
        if (snapshot === undefined) throw new Error('it has no backup');

        if (part.kind === 'store') storeAtMs = await this.#verifyStore(snapshot, from);
        else await this.#verifyPart(snapshot, from);
        verified.push({ ...snapshot, name: part.name, data: part.data });
      } catch (error) {
        const problem = `${partText(part)}: ${(error as Error).message}`;
        this.#attempt.signal.throwIfAborted();
        if (!allowsMissing) throw new Error(`${problem}. ${listAdvice}, and --allow-missing restores the rest`);

        await this.#attempt.say(`Leaving out ${problem}.`);
        missing.push(part);
      }

    const hasLater = snapshots.some((one) => one.kind === 'system' && sequenceOf(one) > sequenceOf(system));
    const isLatest = !hasLater && !this.#isPast;
    const unused = (saved.unused ?? []).flatMap((part) => snapshotOf(from, part) ?? []);
    return { id, system, isLatest, verified, missing, unused, storeAtMs };
  }

  async recordsOf({ system }: Pick<RecoveryPlan, 'system'>): Promise<SavedRecords> {
    if (this.#records !== undefined) return this.#records;

    const folder = await this.#download(system);
    this.#records = { saved: await checkSystemFiles(folder), records: () => readRecords(folder) };
    return this.#records;
  }

  async *keysOf({ verified, storeAtMs }: RecoveryPlan): AsyncGenerator<Row> {
    const base = verified.find(({ kind }) => kind === 'store');
    if (base === undefined) return;

    this.#keys ??= await (storeAtMs === undefined ? this.#download(base) : this.#replay(base, storeAtMs));
    yield* readStoreFiles(this.#keys);
  }

  async stillStored(snapshot: Snapshot): Promise<Snapshot> {
    const listing = await this.#repository.list().catch(() => undefined);
    const ofSeries = listing?.snapshots.filter(({ series }) => series === snapshot.series) ?? [];

    return ofSeries.find(({ id }) => id === snapshot.id) ?? ofSeries[0] ?? snapshot;
  }

  async #candidatesFor({
    printedBy,
    system: named,
    atMs = Infinity,
    allowsMissing,
    begunPlan,
  }: RecoveryChoice): Promise<Candidates> {
    const { snapshots: all, damage } = await this.#repository.list();
    const snapshots = begunPlan === undefined ? all : snapshotsForPlan(all, begunPlan);
    if (damage !== undefined && !allowsMissing)
      throw new Error(
        `a snapshot cannot be read, and it may be the newest: ${damage}. To use the others, add --allow-missing`,
      );

    const system = snapshotAt(snapshots, named ?? onlyWriter(all, atMs) ?? printedBy, systemPart, atMs);
    if (system === undefined)
      throw new Error(`there is no backup of the system${atMs === Infinity ? '' : ' at that time'}. ${listAdvice}`);

    return { snapshots, system, atMs, allowsMissing };
  }

  /** The peers that get databases, folders and videos fetch them again. */
  async #verifyPart(snapshot: Snapshot, from: Candidates): Promise<void> {
    const { data, continues } = snapshot;
    const base = from.snapshots.find((one) => one.data === data && one.series === continues);
    if (continues !== undefined && base === undefined) throw new Error('its base backup is missing');

    for (const one of continues === undefined ? [snapshot] : [base!, snapshot]) {
      await this.#announce(one, from);
      await this.#repository.verify(one.id);
    }
  }

  /** Returns the time up to which it gets its changes. */
  async #verifyStore(base: Snapshot, from: Candidates): Promise<number | undefined> {
    const reachedMs = await this.#replayAsFarAsPossible(
      base,
      Math.min(from.atMs, endOfStore(from.snapshots, base)),
      from,
    );
    if (reachedMs === undefined) {
      await this.#announce(base, from);
      this.#keys = await this.#download(base);
    }

    await checkStoreFiles(this.#keys!);
    return reachedMs;
  }

  async #replayAsFarAsPossible(base: Snapshot, atMs: number, from: Candidates): Promise<number | undefined> {
    const { say } = this.#attempt;
    if (atMs <= base.toMs) return undefined;

    await say(`Checking the store with its changes as of ${timeText(atMs)}.`);
    try {
      this.#keys = await this.#replay(base, atMs, from.snapshots);
      return atMs;
    } catch (error) {
      // The first backup has ended a moment after the time at which it began.
      if (error instanceof StoreRefusal && error.damage === undefined) return undefined;
      if (!(error instanceof StoreRefusal) || !from.allowsMissing || error.lastMs === undefined) throw error;

      await say(`Leaving out the last changes: ${error.message}.`);
      return this.#replayAsFarAsPossible(base, error.lastMs, from);
    }
  }

  async #replay({ system }: Snapshot, atMs: number, listed?: readonly Snapshot[]): Promise<string> {
    const repository = this.#repository;
    const snapshots = listed ?? (await repository.list()).snapshots;
    const scratch = await mkdtemp(join(this.#folder, 'changes-'));
    const beforeWrite = (bytes: number): Promise<void> => this.#scratch.requireRoom(bytes);

    try {
      return (await fetchStore({ repository, snapshots, system, atMs, scratch, beforeWrite, selects: () => true }))
        .directory;
    } catch (error) {
      await rm(scratch, { recursive: true, force: true });
      throw error;
    }
  }

  async #download({ id, kind, bytes }: Snapshot): Promise<string> {
    const folder = join(this.#folder, kind);
    await this.#scratch.requireRoom(bytes);
    await this.#repository.restore(id, folder);

    return folder;
  }

  #announce(snapshot: Snapshot, { atMs }: Candidates): Promise<void> {
    const time = timeText(Math.min(atMs, snapshot.toMs));

    return this.#attempt.say(`Checking ${partText(snapshot)} as of ${time} (${size(snapshot.bytes)}).`);
  }
}

/** A video never changes, so a later snapshot will do. An image is known by its hash, so any will. */
function snapshotOf({ snapshots, system: { system }, atMs }: Candidates, part: BackupPart): Snapshot | undefined {
  if (part.kind === 'image') return snapshots.find(({ data }) => data === part.data);

  const untilMs = part.kind === 'video' ? Infinity : atMs;
  return snapshotAt(snapshots, system, part, untilMs) ?? inheritedSnapshot(snapshots, system, part);
}

function onlyWriter(snapshots: readonly Snapshot[], atMs: number): string | undefined {
  const writers = lastWriters(snapshots, atMs);
  if (writers.length <= 1) return writers[0]?.system;

  const lines = writers.map(
    ({ system, fromMs, toMs }) => `  --system ${system}   from ${timeText(fromMs)} to ${timeText(toMs)}`,
  );
  throw new Error(
    `several systems have written backups side by side.\n${lines.join('\n')}\nAdd the option of the one that your clients used`,
  );
}

function timeText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19)}Z`;
}
