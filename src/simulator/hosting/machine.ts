import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Assignment } from '../../apps/hosting/index.ts';
import type { Random } from '../../foundation/base/index.ts';
import { ProgramFolder } from '../../peer/folder/index.ts';
import type { ProgramHost } from '../../peer/process/maintenance/index.ts';
import { type Scheduler, VirtualProcess } from '../../sdk/virtualTime/index.ts';
import type { Stage } from '../models/index.ts';
import type { BackupModel } from './backups/backupModel.ts';
import { ChainModel } from './backups/chainModel.ts';
import type { RepositoryModel } from './backups/repositoryModel.ts';
import type { Clocks } from './clocks.ts';
import { DiskSpace } from './diskSpace.ts';
import type { Ledger } from './ledger.ts';
import { restartMs } from './limits.ts';
import type { Backend } from './peer/modelPeer.ts';
import { hashOfPackage } from './peer/programModel.ts';
import { type SimulatedPeer, startSimulatedPeer } from './peer/simulatedPeer.ts';
import type { ImageWatch } from './points/imageWatch.ts';
import type { RunLog } from './runLog.ts';
import type { DatabaseFiles } from './runner/databaseModel.ts';
import { DataModel } from './runner/dataModel.ts';
import type { FolderFiles } from './runner/folderModel.ts';
import { RunnerModel } from './runner/runnerModel.ts';
import type { RunWatch } from './runWatch.ts';

export interface Surroundings extends Backend {
  readonly scheduler: Scheduler;
  readonly log: RunLog;
  readonly machines: readonly Machine[];
  readonly stage: Stage;
  readonly ledger: Ledger;
  readonly directory: string;
  readonly repository: RepositoryModel;
  readonly backups: BackupModel;
  readonly runWatch: RunWatch;
  readonly imageWatch: ImageWatch;
  readonly clocks: Clocks;
  readonly hasVolume: boolean;
  readonly hasBackups: boolean;
  readonly isQuiet: boolean;
  readonly failureShare: number;
  /** The space of the points of the volume, on each copy. */
  pointBytes: number;
  /** Called when a release command begins, and when an instance starts on the volume. */
  onDataUse(task: Assignment): void;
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
  /** The data folder of its peer. */
  readonly directory: string;
  isDrained = false;
  /** When its last pause and its last cut have ended or will end, on the monotonic clock. */
  pausedUntilMs = Number.NEGATIVE_INFINITY;
  cutUntilMs = Number.NEGATIVE_INFINITY;
  /** Another program takes most of its memory. */
  isShortOfMemory = false;
  readonly space: DiskSpace = new DiskSpace(() => this.#world.pointBytes);
  /** Its disk, by the ids of the data. */
  readonly logs = new Map<string, DatabaseFiles>();
  readonly folders = new Map<string, FolderFiles>();
  readonly localBackups: ChainModel;
  readonly #world: Surroundings;
  readonly #random: Random;
  /** The process in which it waits for a restart. */
  readonly #supervisor: VirtualProcess;
  #boot: Boot | undefined;

  constructor(name: string, world: Surroundings, random: Random) {
    this.name = name;
    this.#world = world;
    this.#random = random;
    this.localBackups = new ChainModel(world.ledger);
    this.#supervisor = new VirtualProcess(name, world.scheduler, random.fork());

    this.directory = join(world.directory, name);
    mkdirSync(this.directory);
  }

  /** The package that a start after a crash runs; undefined for the first one. */
  get committedHash(): string | undefined {
    return new ProgramFolder(this.directory).committed?.hash;
  }

  get isRunning(): boolean {
    return this.#boot !== undefined;
  }

  get absentUntilMs(): number {
    return Math.max(this.pausedUntilMs, this.cutUntilMs);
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
    this.#startPackage(this.committedHash);
  }

  #startPackage(hash: string | undefined, failure?: string): void {
    if (this.#boot !== undefined) return;
    if (hash === hashOfPackage('crashing')) return this.#startPackage(this.committedHash, 'it has crashed');

    const restart: ProgramHost['restart'] = (next, problem) => {
      this.crash();
      this.#supervisor.after(restartMs, () => this.#startPackage(next, problem));
    };
    const program = { running: hash, globalVersion: '0.0.0', failure, restart };

    const process = new VirtualProcess(this.name, this.#world.scheduler, this.#random.fork());

    process.enter(() => {
      const data = new DataModel(this, process.random, this.#world);
      const runner = new RunnerModel({ machine: this, process, data, world: this.#world });
      const peer = startSimulatedPeer({ machine: this, process, program, runner, world: this.#world });
      this.#boot = { process, data, runner, peer, requests: new Set() };
    });
  }

  crash(): void {
    const boot = this.#boot;
    if (boot === undefined) return;

    this.#boot = undefined;
    this.isDrained = false;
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

  reaches(other: Machine): boolean {
    return other === this || (other.isReachable && !this.isCut);
  }

  /** Returns the copy of a database or a volume on a peer, if this machine reaches it now. */
  reach(peer: string, id: string): ReturnType<DataModel['copyOf']> {
    const other = this.#world.machines.find(({ name }) => name === peer)!;

    return this.reaches(other) ? other.#boot?.data.copyOf(id) : undefined;
  }
}
