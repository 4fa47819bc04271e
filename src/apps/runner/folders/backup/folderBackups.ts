import { BackupCycle, type BackupSteps } from '../../../../management/backup/cycle/index.ts';
import {
  isInterim,
  isOfRound,
  type RepositoryState,
  type Snapshot,
  type SnapshotLabel,
  singleSnapshot,
  snapshotsOf,
  startSeries,
} from '../../../../management/backup/index.ts';
import { Repository } from '../../../../management/backup/repository/index.ts';
import type { DataSet, RepositoryOrder } from '../../../hosting/index.ts';
import { filesName } from '../../copier/index.ts';
import type { DataContext } from '../../data/index.ts';
import type { Owner } from '../../machine/index.ts';
import { UnloadableDump } from '../engines/dumpTrials.ts';
import { repositoryGoneMs, resticCostFactor } from '../limits.ts';
import { InterimBackups, type InterimHost, type SavedInterim } from './interimBackups.ts';
import { Workspace } from './workspace.ts';

/** The files of a folder, in a copy that no program changes. */
export interface FilesAtRest {
  /** The folder that has `files`. */
  readonly parent: string;
  readonly bytes: number;
  readonly holeBytes?: Snapshot['holeBytes'];
  readonly wholeMs?: Snapshot['wholeMs'];
  /** They have no later write, in milliseconds since 1970. A dump can have commits up to its end. */
  readonly untilMs: number;
  /** They are not all of the same moment. */
  readonly isSpread: boolean;
}

/** The way in which a kind of storage gives its files to restic. */
export interface BackupSource {
  isolation(): Owner['isolation'];
  withFiles<T>(signal: AbortSignal, save: (files: FilesAtRest) => Promise<T>): Promise<T>;
  /** A further check in a test restore. It may change the files, and rejects with their defect. */
  check?(files: string, signal: AbortSignal): Promise<void>;
  /** Whether the files may differ from those that were last saved. A source that can tell gets interim backups. */
  hasChanged?(): boolean;
  /** Frees the space that it keeps between backups. */
  removeFiles?(): void;
}

type BackupOrder = RepositoryOrder & { readonly dueMs: number };

/** Backs up a folder on its primary, and verifies each backup. */
export class FolderBackups {
  readonly #context: DataContext;
  readonly #record: DataSet;
  readonly #source: BackupSource;
  readonly #scratch: Workspace;
  readonly #cycle = new BackupCycle();
  #interims = new InterimBackups();
  /** Infinity after the files were removed. */
  #repositorySeenMs = performance.now();
  #stopping = new AbortController();
  /** The newest order. A backup may outlast the one with which it began. */
  #order: BackupOrder | undefined;
  /** The repository that `state` describes. */
  #address: string | undefined;
  /** The last goal that has a backup, and how far that has come. Undefined after a failure to save. */
  #reached: { readonly goal: string; readonly stage: 'saved' | 'verified' } | undefined;
  /** The id of a snapshot whose dump cannot be loaded. Its round gets another one, which has the files instead. */
  #unloadable: string | undefined;
  state: RepositoryState | undefined;
  /** The size of the folder in its last backup. */
  bytes = 0;

  constructor(context: DataContext, record: DataSet, source: BackupSource) {
    this.#context = context;
    this.#record = record;
    this.#source = source;
    this.#scratch = new Workspace(context, 'check', record);
  }

  /** Called again and again. `isUsed`: an application has the folder. */
  async follow(repository: RepositoryOrder | undefined, isUsed: boolean): Promise<void> {
    if (repository?.dueMs !== undefined && isUsed) {
      this.#repositorySeenMs = performance.now();
      return this.#reconcile({ ...repository, dueMs: repository.dueMs });
    }

    if (this.#address !== undefined) await this.stop();
    if (performance.now() - this.#repositorySeenMs <= repositoryGoneMs) return;

    this.#repositorySeenMs = Number.POSITIVE_INFINITY;
    this.removeFiles();
  }

  /** Begins a backup or a verification if one is due. */
  #reconcile(order: BackupOrder): void {
    this.#order = order;
    const { address } = order.access;
    const goal = `${order.dueMs} ${address}`;
    const { signal } = this.#stopping;
    if (this.#reached?.goal === goal && this.#source.hasChanged !== undefined)
      this.#interims.follow(goal, this.#interimHostFor(order, signal), signal);

    if (this.#cycle.running !== undefined || !this.#isDue(goal)) return;

    if (address !== this.#address) this.state = {};
    this.#address = address;

    this.#cycle.start(goal, this.#stepsOf(goal, order, signal), signal);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all([this.#cycle.running, this.#interims.running]);

    this.#stopping = new AbortController();
    this.#cycle.reset();
    this.#interims = new InterimBackups();
    this.#address = undefined;
    this.#reached = undefined;
    this.state = undefined;
  }

  /** Frees the disk when this peer no longer backs the folder up. */
  removeFiles(): void {
    this.#source.removeFiles?.();
    void this.#scratch.remove();
  }

  #isDue(goal: string): boolean {
    return this.#reached?.goal !== goal || (this.#reached.stage === 'saved' && !this.#isDeferred);
  }

  get #isDeferred(): boolean {
    return this.#order?.deferred?.includes(this.#record.id) ?? false;
  }

  #stepsOf(goal: string, order: BackupOrder, signal: AbortSignal): BackupSteps<Snapshot> {
    const repository = new Repository(order.access, { cache: order.cache, signal });
    const trialOf = ({ series }: Snapshot) => ({ atMs: Date.now(), series });

    return {
      save: async () => {
        this.#reached = undefined;
        await this.#interims.running;

        const snapshot = await this.#findOrSave(repository, order, signal);
        this.#reached = { goal, stage: 'saved' };
        return snapshot;
      },
      isDeferred: () => this.#isDeferred,
      verify: (snapshot) => this.#context.backupQueue.run(signal, () => this.#verify(repository, snapshot, signal)),
      accept: (snapshot) => {
        this.#reached = { goal, stage: 'verified' };
        this.#report({ check: trialOf(snapshot) }, signal);
      },
      onFailure: (problem, unverified) =>
        this.#report(unverified ? { check: { ...trialOf(unverified), problem } } : { problem }, signal),
    };
  }

  /** Returns the snapshot of this round. An earlier primary may have written it. */
  async #findOrSave(repository: Repository, order: BackupOrder, signal: AbortSignal): Promise<Snapshot> {
    const { snapshots } = await repository.list();
    const own = snapshotsOf(snapshots, order.system, {
      kind: 'folder',
      name: this.#record.name,
      data: this.#record.id,
    });
    const newest = own.find((one) => !isInterim(one));
    this.#report(stateOf(newest, own[0]), signal);

    const { backupQueue } = this.#context;
    const save = () => this.#save((...backup) => repository.save(...backup), order, snapshots, signal);
    const isCurrent = newest !== undefined && isOfRound(newest, order) && newest.id !== this.#unloadable;
    const snapshot = isCurrent ? newest : await backupQueue.run(signal, save);

    this.bytes = snapshot.bytes;
    const latest = isCurrent ? own[0]! : snapshot;
    this.#interims.onRoundSaved(latest);
    this.#report({ ...stateOf(snapshot, latest), problem: undefined }, signal);
    return snapshot;
  }

  #interimHostFor(order: BackupOrder, signal: AbortSignal): InterimHost {
    return {
      hasChanged: () => this.#source.hasChanged!(),
      save: () => this.#context.backupQueue.run(signal, () => this.#saveInterim(order, signal)),
      report: (change) => this.#report(change, signal),
    };
  }

  /** restic also waits for locks and for the network, so only its processor time counts. A dump counts wholly. */
  async #saveInterim(order: BackupOrder, signal: AbortSignal): Promise<SavedInterim> {
    let resticMs = 0;
    let preparingMs = 0;
    const onProcessorTime = (ms: number): void => void (resticMs = ms);
    const repository = new Repository(order.access, { cache: order.cache, signal, onProcessorTime });

    const { snapshots } = await repository.list();
    const beganMs = performance.now();
    const upload = (label: SnapshotLabel, parent: string, paths?: readonly string[]): Promise<Snapshot> => {
      preparingMs = performance.now() - beganMs;
      return repository.save({ ...label, round: undefined, interim: 1 }, parent, paths);
    };

    const snapshot = await this.#save(upload, order, snapshots, signal);
    return { snapshot, beganMs, costMs: preparingMs + resticCostFactor * resticMs };
  }

  #save(
    upload: Repository['save'],
    order: BackupOrder,
    listed: readonly Snapshot[],
    signal: AbortSignal,
  ): Promise<Snapshot> {
    const { name, id: data } = this.#record;
    const start = startSeries(listed, order, Date.now());

    return this.#source.withFiles(signal, ({ parent, bytes, holeBytes, wholeMs, untilMs, isSpread }) => {
      this.#report({ isSpread }, signal);

      // A restore to the time before a mistake must not bring that mistake back.
      const { atMs } = startSeries(listed, order, untilMs);
      const place = { ...singleSnapshot({ ...start, atMs }), wholeMs };

      const label: SnapshotLabel = { system: order.system, kind: 'folder', name, data, ...place, bytes, holeBytes };
      return upload(label, parent, [filesName]);
    });
  }

  async #verify(repository: Repository, snapshot: Snapshot, signal: AbortSignal): Promise<void> {
    try {
      await this.#scratch.download(repository, snapshot);
      await this.#scratch.run('check', this.#source.isolation(), signal);
      await this.#source.check?.(this.#scratch.files, signal);
    } catch (error) {
      if (error instanceof UnloadableDump) this.#unloadable = snapshot.id;
      throw error;
    } finally {
      void this.#scratch.remove();
    }
  }

  #report(change: RepositoryState, signal: AbortSignal): void {
    if (signal.aborted) return;

    this.state = { ...this.state, ...change };
    this.#context.changed();
  }
}

/** `full`: the last backup of a round. `latest`: that one, or a later interim backup. */
function stateOf(full: Snapshot | undefined, latest: Snapshot | undefined): RepositoryState {
  const { fromMs, round, bytes } = full ?? {};
  const { toMs, sequence } = latest ?? {};

  return { fullMs: fromMs, savedMs: toMs, uploadedMs: toMs, sequence, round, bytes };
}
