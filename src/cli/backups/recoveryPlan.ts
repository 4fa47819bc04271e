import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type BackupPart,
  endOfStore,
  inheritedSnapshot,
  lastWriters,
  type Snapshot,
  sequenceOf,
  snapshotAt,
  storePart,
  systemPart,
} from '../../management/backup/index.ts';
import { Repository } from '../../management/backup/repository/index.ts';
import { partText } from '../../management/httpApi/index.ts';
import {
  checkStoreFiles,
  checkSystemFiles,
  fetchStore,
  type SavedSystem,
  StoreRefusal,
} from '../../peer/backupFiles/index.ts';
import { Exit } from '../core/exit.ts';
import { size } from '../core/format.ts';
import { timeText } from './backupList.ts';
import type { RecoveryFile } from './recoveryFile.ts';

export interface RecoveryRequest {
  readonly file: RecoveryFile;
  /** Infinity: the latest. */
  readonly atMs: number;
  /** The id of the system that the operator has chosen. */
  readonly system: string | undefined;
  readonly allowsMissing: boolean;
  /** An empty folder on this machine. */
  readonly scratch: string;
}

const listAdvice = 'selfman backups --key FILE lists the times of "all parts" for --at';

/** The snapshots that a recovery takes. All are read and verified before the system changes (BACKUP-4). */
export class RecoveryPlan {
  readonly system: Snapshot;
  /** The parts after `verify`, with their present names. */
  readonly verified: Snapshot[] = [];
  readonly missing: BackupPart[] = [];
  readonly #request: RecoveryRequest;
  readonly #snapshots: readonly Snapshot[];
  /** The folder with the store after its changes; undefined if its backup is taken as it is. */
  #replayed: string | undefined;

  private constructor(request: RecoveryRequest, snapshots: readonly Snapshot[], system: Snapshot) {
    this.#request = request;
    this.#snapshots = snapshots;
    this.system = system;
  }

  static async choose(request: RecoveryRequest): Promise<RecoveryPlan> {
    const { file, atMs, allowsMissing } = request;
    const { snapshots, damage } = await listOnce(request).catch(refuse);
    if (damage !== undefined && !allowsMissing)
      refuse({
        message: `a snapshot cannot be read, and it may be the newest: ${damage}. To use the others, add --allow-missing`,
      });

    const writer = request.system ?? onlyWriter(snapshots, atMs) ?? file.system;
    const system = snapshotAt(snapshots, writer, systemPart, atMs);
    if (system === undefined)
      refuse({ message: `there is no backup of the system${atMs === Infinity ? '' : ' at that time'}. ${listAdvice}` });
    return new RecoveryPlan(request, snapshots, system);
  }

  /** The same for a command that is repeated. Keys of two backups must not mix. */
  get id(): string {
    return this.system.id + (this.#snapshotOf(storePart)?.id ?? '');
  }

  /** Whether it has the last records that were saved. */
  get isLatest(): boolean {
    return this.#snapshots.every((one) => one.kind !== 'system' || sequenceOf(one) <= sequenceOf(this.system));
  }

  /** Whether the store has changes after its backup. */
  get hasChanges(): boolean {
    return this.#replayed !== undefined;
  }

  /** Returns the folder with the files of the records or of the store. */
  folderOf({ kind }: BackupPart): string {
    return (kind === 'store' ? this.#replayed : undefined) ?? join(this.#request.scratch, kind);
  }

  /** Returns the snapshots that there are of some parts. */
  snapshotsOf(parts: readonly BackupPart[]): readonly Snapshot[] {
    return parts.flatMap((part) => this.#snapshotOf(part) ?? []);
  }

  /** During a rehearsal the running system may replace the snapshot of a database by one with more log. */
  async stillStored(snapshot: Snapshot): Promise<Snapshot> {
    const listing = await listOnce(this.#request).catch(() => undefined);
    const ofSeries = listing?.snapshots.filter(({ series }) => series === snapshot.series) ?? [];

    return ofSeries.find(({ id }) => id === snapshot.id) ?? ofSeries[0] ?? snapshot;
  }

  async verify(): Promise<SavedSystem> {
    const saved = await this.#read(this.system)
      .then(() => checkSystemFiles(this.folderOf(systemPart)))
      .catch(({ message }: Error) => refuse({ message: `${partText(systemPart)}: ${message}. ${listAdvice}` }));

    for (const part of saved.parts) {
      await this.#verifyPart(part).catch(({ message }: Error) => {
        const problem = `${partText(part)}: ${message}`;
        if (!this.#request.allowsMissing)
          refuse({ message: `${problem}. ${listAdvice}, and --allow-missing restores the rest` });

        console.error(`Leaving out ${problem}.`);
        this.missing.push(part);
      });
    }
    return saved;
  }

  async #verifyPart(part: BackupPart): Promise<void> {
    const snapshot = this.#snapshotOf(part);
    if (snapshot === undefined) throw new Error('it has no backup');

    if (snapshot.continues !== undefined) await this.#read(this.#baseOf(snapshot));
    if (part.kind === 'store')
      await this.#replayStore(snapshot, Math.min(this.#request.atMs, endOfStore(this.#snapshots, snapshot)));
    if (part.kind !== 'store' || this.#replayed === undefined) await this.#read(snapshot);
    if (part.kind === 'store') await checkStoreFiles(this.folderOf(part));
    this.verified.push({ ...snapshot, name: part.name, data: part.data });
  }

  async #replayStore(base: Snapshot, atMs: number): Promise<void> {
    const { file, allowsMissing } = this.#request;
    if (atMs <= base.toMs) return;

    console.error(`Checking the store with its changes as of ${timeText(atMs)}.`);
    const scratch = await mkdtemp(join(this.#request.scratch, 'changes-'));
    const source = { repository: new Repository(file), snapshots: this.#snapshots, system: base.system };

    try {
      this.#replayed = (
        await fetchStore({ ...source, atMs, scratch, beforeWrite: async () => undefined, selects: () => true })
      ).directory;
    } catch (error) {
      // The first backup has ended a moment after the time at which it began.
      if (error instanceof StoreRefusal && error.damage === undefined) return;
      if (!(error instanceof StoreRefusal) || !allowsMissing || error.lastMs === undefined) throw error;

      console.error(`Leaving out the last changes: ${error.message}.`);
      await rm(scratch, { recursive: true });
      await this.#replayStore(base, error.lastMs);
    }
  }

  #baseOf({ data, continues }: Snapshot): Snapshot {
    const base = this.#snapshots.find((one) => one.data === data && one.series === continues);
    if (base === undefined) throw new Error('its base backup is missing');
    return base;
  }

  /** Peers fetch databases, folders and videos themselves. */
  #read(snapshot: Snapshot): Promise<void> {
    const { file, atMs } = this.#request;
    const { id, kind, toMs, bytes } = snapshot;
    console.error(`Checking ${partText(snapshot)} as of ${timeText(Math.min(atMs, toMs))} (${size(bytes)}).`);

    const repository = new Repository(file);
    return kind === 'system' || kind === 'store'
      ? repository.restore(id, this.folderOf(snapshot))
      : repository.verify(id);
  }

  /** A video never changes, so a later snapshot will do. An image is known by its hash, so any will. */
  #snapshotOf(part: BackupPart): Snapshot | undefined {
    if (part.kind === 'image') return this.#snapshots.find(({ data }) => data === part.data);

    const { system } = this.system;
    const atMs = part.kind === 'video' ? Infinity : this.#request.atMs;

    return snapshotAt(this.#snapshots, system, part, atMs) ?? inheritedSnapshot(this.#snapshots, system, part);
  }
}

/** Downloads each snapshot once, however often a recovery lists them. */
function listOnce({ file, scratch }: RecoveryRequest): ReturnType<Repository['list']> {
  return new Repository(file, { cache: join(scratch, 'cache') }).list();
}

function onlyWriter(snapshots: readonly Snapshot[], atMs: number): string | undefined {
  const writers = lastWriters(snapshots, atMs);
  if (writers.length <= 1) return writers[0]?.system;

  const lines = writers.map(
    ({ system, fromMs, toMs }) => `  --system ${system}   from ${timeText(fromMs)} to ${timeText(toMs)}`,
  );
  refuse({
    message: `several systems have written backups side by side.\n${lines.join('\n')}\nAdd the option of the one that your clients used`,
  });
}

function refuse({ message }: { readonly message: string }): never {
  throw new Exit(1, `Nothing was restored: ${message}.`);
}
