import { Duplex, PassThrough } from 'node:stream';
import { BackupCycle, type BackupSteps } from '../../../backup/cycle/index.ts';
import {
  isOfRound,
  type RepositoryState,
  type SeriesStart,
  type Snapshot,
  singleSnapshot,
  startSeries,
} from '../../../backup/index.ts';
import { Repository } from '../../../backup/repository/index.ts';
import type { Folder, RepositoryOrder } from '../../../hosting/index.ts';
import { filesName, type Status } from '../../copier/index.ts';
import type { DataContext } from '../../data/index.ts';
import type { Owner, ProcessGroup } from '../../machine/index.ts';
import type { VolumeUser } from '../../workload/index.ts';
import { runCopier, SilentEndError } from '../copierProcess.ts';
import { planDumps, takeDump } from '../engines/dumps.ts';
import type { EngineFolder } from '../engines/engineSearch.ts';
import { Workspace } from './workspace.ts';

export interface FolderBackupsHost {
  isolation(): Owner['isolation'];
  /** Starts a sender that ends when its copy is complete. */
  startSender(link: Duplex, onStatus: (status: Status) => void, skipped: readonly string[]): ProcessGroup;
  engines(): Promise<readonly EngineFolder[]>;
  containers(): readonly VolumeUser[];
}

export type BackupOrder = RepositoryOrder & { readonly dueMs: number };

/**
 * Backs up a folder on its primary, and verifies each backup. The copier updates a mirror like any other copy, and
 * restic saves the mirror at rest. The mirror stays, so that both read only the files that have changed.
 */
export class FolderBackups {
  readonly #context: DataContext;
  readonly #record: Folder;
  readonly #host: FolderBackupsHost;
  readonly #mirror: Workspace;
  readonly #scratch: Workspace;
  readonly #cycle = new BackupCycle();
  #stopping = new AbortController();
  /** The newest order. A backup may outlast the one with which it began. */
  #order: BackupOrder | undefined;
  /** The repository that `state` describes. */
  #address: string | undefined;
  /** The last goal that has a backup, and how far that has come. Undefined after a failure to save. */
  #reached: { readonly goal: string; readonly stage: 'saved' | 'verified' } | undefined;
  state: RepositoryState | undefined;
  /** The size of the folder in its last backup. */
  bytes = 0;

  constructor(context: DataContext, record: Folder, host: FolderBackupsHost) {
    this.#context = context;
    this.#record = record;
    this.#host = host;
    this.#mirror = new Workspace(context, 'mirror', record);
    this.#scratch = new Workspace(context, 'check', record);
  }

  /** Begins a backup or a verification if one is due. */
  reconcile(order: BackupOrder): void {
    this.#order = order;
    const { address } = order.access;
    const goal = `${order.dueMs} ${address}`;
    if (this.#cycle.running !== undefined || !this.#isDue(goal)) return;

    if (address !== this.#address) this.state = {};
    this.#address = address;

    const { signal } = this.#stopping;
    this.#cycle.start(goal, this.#stepsOf(goal, order, signal), signal);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#cycle.running;

    this.#stopping = new AbortController();
    this.#cycle.reset();
    this.#address = undefined;
    this.#reached = undefined;
    this.state = undefined;
  }

  /** Frees the disk when this peer no longer backs the folder up. */
  removeFiles(): void {
    void this.#mirror.remove();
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
    const newest = snapshots.find(
      ({ kind, data, system }) => kind === 'folder' && data === this.#record.id && system === order.system,
    );
    this.#report(stateOf(newest), signal);

    const { backupQueue } = this.#context;
    const save = () => this.#save(repository, order.system, startSeries(snapshots, order, Date.now()), signal);
    const snapshot = newest !== undefined && isOfRound(newest, order) ? newest : await backupQueue.run(signal, save);

    this.bytes = snapshot.bytes;
    this.#report({ ...stateOf(snapshot), problem: undefined }, signal);
    return snapshot;
  }

  async #save(repository: Repository, system: string, start: SeriesStart, signal: AbortSignal): Promise<Snapshot> {
    const bytes = await this.#fillMirror(signal);

    const { name, id: data } = this.#record;
    const label = { system, kind: 'folder', name, data, ...singleSnapshot(start), bytes } as const;
    return repository.save(label, this.#mirror.folder.own, [filesName]);
  }

  /** Returns the size of the mirror. */
  async #fillMirror(signal: AbortSignal): Promise<number> {
    const engines = await this.#host.engines();
    const dumps = await planDumps(engines, this.#host.containers(), signal);
    const dumped = dumps.map(({ path }) => path);

    const { bytes = 0, isAligned } = await this.#updateMirror(dumped, signal);
    const torn = isAligned ? undefined : engines.find(({ path }) => !dumped.includes(path));
    if (torn !== undefined && this.#host.isolation() === 'container')
      throw new Error(`${torn.engine} cannot be dumped, and its files change too much to be saved at one moment`);
    this.#report({ isSpread: !isAligned }, signal);

    try {
      let total = bytes;
      for (const dump of dumps) total += await takeDump(dump, (stream) => this.#mirror.store(dump, stream), signal);
      return total;
    } catch (error) {
      await this.#mirror.remove();
      throw error;
    }
  }

  /** Returns the last status of the sender. */
  async #updateMirror(skipped: readonly string[], signal: AbortSignal): Promise<Status> {
    const [near, far] = linkPair();
    const sending = runCopier((onStatus) => this.#host.startSender(near, onStatus, skipped), signal).finally(() =>
      far.destroy(),
    );
    const receiving = this.#mirror.run('receive', this.#host.isolation(), signal, far).finally(() => near.destroy());

    const [sent, received] = await Promise.allSettled([sending, receiving]);
    if (sent.status === 'fulfilled') return sent.value;

    // The side that has failed first names a problem, and the other one is killed.
    const isReceiverAtFault = received.status === 'rejected' && !(received.reason instanceof SilentEndError);
    if (!isReceiverAtFault) throw sent.reason;

    // Half a mirror must not fill the disk of the application.
    await this.#mirror.remove();
    throw received.reason;
  }

  async #verify(repository: Repository, snapshot: Snapshot, signal: AbortSignal): Promise<void> {
    try {
      await this.#scratch.download(repository, snapshot);
      await this.#scratch.run('check', this.#host.isolation(), signal);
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

function stateOf(snapshot: Snapshot | undefined): RepositoryState {
  const { fromMs, toMs, sequence, round, bytes } = snapshot ?? {};
  return { fullMs: fromMs, savedMs: toMs, sequence, round, bytes };
}

/** Returns the two ends of a link within this process. */
function linkPair(): readonly [Duplex, Duplex] {
  const forth = new PassThrough();
  const back = new PassThrough();
  const endOf = (readable: PassThrough, writable: PassThrough): Duplex =>
    Duplex.from({ readable, writable }).on('error', () => undefined);

  return [endOf(back, forth), endOf(forth, back)];
}
