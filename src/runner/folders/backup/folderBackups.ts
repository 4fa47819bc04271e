import { Duplex, PassThrough } from 'node:stream';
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
import { backupRetryMs, backupRetryMsMax } from '../limits.ts';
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
  #running: { readonly abort: AbortController; readonly ended: Promise<void> } | undefined;
  /** The last attempt, and the number of those that have failed in a row. */
  #last: { readonly order: BackupOrder; readonly failures: number; readonly endMs: number } | undefined;
  /** The newest order. A backup may outlast the one with which it began. */
  #order: BackupOrder | undefined;
  /** The last backup has not had its trial restore, because that waits for the budget. */
  #isWaiting = false;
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
    if (this.#running !== undefined || !this.#isDue(order)) return;
    if (order.access.address !== this.#last?.order.access.address) this.state = {};

    const abort = new AbortController();
    const ended = this.#attempt(order, abort.signal).then((isDone) => {
      const failures = isDone ? 0 : (this.#last?.failures ?? 0) + 1;
      this.#last = { order, failures, endMs: performance.now() };
      this.#running = undefined;
    });
    this.#running = { abort, ended };
  }

  async stop(): Promise<void> {
    this.#running?.abort.abort();
    await this.#running?.ended;

    this.#last = undefined;
    this.state = undefined;
  }

  /** Frees the disk when this peer no longer backs the folder up. */
  removeFiles(): void {
    void this.#mirror.remove();
    void this.#scratch.remove();
  }

  #isDue({ dueMs, access }: BackupOrder): boolean {
    if (this.#last === undefined) return true;

    const { order, failures, endMs } = this.#last;
    if (dueMs !== order.dueMs || access.address !== order.access.address) return true;

    if (this.#isWaiting) return !this.#isDeferred;

    return failures > 0 && performance.now() - endMs > Math.min(backupRetryMsMax, backupRetryMs * 2 ** (failures - 1));
  }

  get #isDeferred(): boolean {
    return this.#order?.deferred?.includes(this.#record.id) ?? false;
  }

  /** Returns whether there is a recent backup now, whose trial restore has passed or must wait. */
  async #attempt(order: BackupOrder, signal: AbortSignal): Promise<boolean> {
    const { backupQueue } = this.#context;
    const repository = new Repository(order.access, { cache: order.cache, signal });
    this.#isWaiting = false;

    try {
      const { snapshots } = await repository.list();
      const newest = snapshots.find(
        ({ kind, data, system }) => kind === 'folder' && data === this.#record.id && system === order.system,
      );
      this.#report(stateOf(newest), signal);

      const save = () => this.#save(repository, order.system, startSeries(snapshots, order, Date.now()), signal);
      const snapshot = newest !== undefined && isOfRound(newest, order) ? newest : await backupQueue.run(signal, save);
      this.bytes = snapshot.bytes;
      this.#report({ ...stateOf(snapshot), problem: undefined }, signal);

      this.#isWaiting = this.#isDeferred;
      if (this.#isWaiting) return true;

      return await backupQueue.run(signal, () => this.#verify(repository, snapshot, signal));
    } catch (error) {
      this.#report({ problem: (error as Error).message }, signal);
      return false;
    }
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

  async #verify(repository: Repository, snapshot: Snapshot, signal: AbortSignal): Promise<boolean> {
    const { series } = snapshot;
    if (this.state?.check?.series === series && this.state.check.problem === undefined) return true;

    try {
      await this.#scratch.download(repository, snapshot);
      await this.#scratch.run('check', this.#host.isolation(), signal);
      this.#report({ check: { atMs: Date.now(), series } }, signal);
      return true;
    } catch (error) {
      this.#report({ check: { atMs: Date.now(), series, problem: (error as Error).message } }, signal);
      return false;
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
