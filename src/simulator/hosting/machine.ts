import type { Random } from '../../foundation/base/index.ts';
import { type Scheduler, VirtualProcess } from '../../sdk/virtualTime/index.ts';
import type { PostgresModel, Stage } from '../models/index.ts';
import type { BackupModel } from './backups/backupModel.ts';
import type { Ledger } from './ledger.ts';
import type { Backend } from './modelPeer.ts';
import type { RunLog } from './runLog.ts';
import type { DatabaseFiles } from './runner/databaseModel.ts';
import { DataModel } from './runner/dataModel.ts';
import type { FolderFiles } from './runner/folderModel.ts';
import { RunnerModel } from './runner/runnerModel.ts';
import type { RunWatch } from './runWatch.ts';
import { type SimulatedPeer, startSimulatedPeer } from './simulatedPeer.ts';
import type { KeyHistory } from './store/keyHistory.ts';

export interface Surroundings extends Backend {
  readonly scheduler: Scheduler;
  readonly log: RunLog;
  readonly machines: readonly Machine[];
  readonly stage: Stage;
  readonly ledger: Ledger;
  readonly backups: BackupModel;
  readonly history: KeyHistory;
  readonly runWatch: RunWatch;
  readonly isQuiet: boolean;
  readonly failureShare: number;
}

/** The programs of a machine, from its start to its crash. */
interface Boot {
  readonly process: VirtualProcess;
  readonly data: DataModel;
  readonly runner: RunnerModel;
  readonly peer: SimulatedPeer;
  /** Each ends a request that has no response yet. */
  readonly requests: Set<() => void>;
}

/** A machine with one peer, its programs and its disk. */
export class Machine {
  readonly name: string;
  /** When its last pause and its last cut have ended or will end, on the monotonic clock. */
  pausedUntilMs = Number.NEGATIVE_INFINITY;
  cutUntilMs = Number.NEGATIVE_INFINITY;
  /** Its ingress has a client of each application until this time. */
  visitedUntilMs = Number.NEGATIVE_INFINITY;
  /** Its disk, by the ids of the data. */
  readonly databases = new Map<string, DatabaseFiles>();
  readonly folders = new Map<string, FolderFiles>();
  readonly #world: Surroundings;
  readonly #random: Random;
  #boot: Boot | undefined;

  constructor(name: string, world: Surroundings, random: Random) {
    this.name = name;
    this.#world = world;
    this.#random = random;
  }

  get isRunning(): boolean {
    return this.#boot !== undefined;
  }

  get isCut(): boolean {
    return this.cutUntilMs > this.#world.scheduler.elapsedMs;
  }

  get isReachable(): boolean {
    return (
      this.#boot !== undefined && !this.isCut && this.#boot.process.pausedUntilMs <= this.#world.scheduler.elapsedMs
    );
  }

  start(): void {
    if (this.#boot !== undefined) return;

    const process = new VirtualProcess(this.name, this.#world.scheduler, this.#random.fork());
    const caller = { node: this, process };

    process.enter(() => {
      const data = new DataModel(this, process.random, this.#world);
      const runner = new RunnerModel({ machine: this, process, data, world: this.#world });
      const peer = startSimulatedPeer(caller, this.#world, runner);
      this.#boot = { process, data, runner, peer, requests: new Set() };
    });
  }

  crash(): void {
    const boot = this.#boot;
    if (boot === undefined) return;

    this.#boot = undefined;
    boot.process.isDead = true;
    boot.runner.end();
    for (const end of boot.requests) end();
  }

  pause(ms: number): void {
    if (this.#boot === undefined) return;

    this.pausedUntilMs = this.#world.scheduler.elapsedMs + ms;
    this.#boot.process.pausedUntilMs = this.pausedUntilMs;
  }

  /** It reaches no other machine, but operators still reach it. */
  cut(ms: number): void {
    this.cutUntilMs = this.#world.scheduler.elapsedMs + ms;
  }

  /** Runs the handler of an HTTP request. Resolves with undefined if the machine is down, or crashes meanwhile. */
  request<T>(handle: (peer: SimulatedPeer) => Promise<T>): Promise<T | undefined> {
    const boot = this.#boot;
    if (boot === undefined) return Promise.resolve(undefined);

    return new Promise((resolve, reject) => {
      const end = (): void => resolve(undefined);
      boot.requests.add(end);
      boot.process.after(0, () => {
        void handle(boot.peer)
          .then(resolve, reject)
          .finally(() => boot.requests.delete(end));
      });
    });
  }

  /** Returns the server of a database on a peer, if this machine reaches it now. */
  reach(peer: string, id: string): PostgresModel | undefined {
    const other = this.#world.machines.find(({ name }) => name === peer)!;
    const isReached = other === this || (other.isReachable && !this.isCut);

    return isReached ? other.#boot?.data.serverOf(id) : undefined;
  }
}
