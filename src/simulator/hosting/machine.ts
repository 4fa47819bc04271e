import type { Random } from '../../foundation/base/index.ts';
import { type Scheduler, VirtualProcess } from '../../sdk/virtualTime/index.ts';
import type { PostgresModel, Stage } from '../models/index.ts';
import type { BackupModel } from './backupModel.ts';
import { type DatabaseHost, DatabaseModel } from './databaseModel.ts';
import type { Ledger } from './ledger.ts';
import { migrate } from './migration.ts';
import type { Backend } from './modelPeer.ts';
import type { RunLog } from './runLog.ts';
import { RunnerModel } from './runnerModel.ts';
import { type SimulatedPeer, startSimulatedPeer } from './simulatedPeer.ts';

export interface Surroundings extends Backend {
  readonly scheduler: Scheduler;
  readonly log: RunLog;
  readonly machines: readonly Machine[];
  readonly stage: Stage;
  readonly ledger: Ledger;
  readonly backups: BackupModel;
}

/** The programs of a machine, from its start to its crash. */
interface Boot {
  readonly process: VirtualProcess;
  readonly database: DatabaseModel;
  readonly runner: RunnerModel;
  readonly peer: SimulatedPeer;
  /** Each ends a request that has no response yet. */
  readonly requests: Set<() => void>;
}

/** A machine with one peer, its programs and its disk. */
export class Machine {
  readonly name: string;
  /** It reaches no other machine, but operators still reach it. */
  isCut = false;
  readonly #world: Surroundings;
  readonly #random: Random;
  readonly #files: DatabaseHost;
  #boot: Boot | undefined;

  constructor(name: string, world: Surroundings, random: Random) {
    this.name = name;
    this.#world = world;
    this.#random = random;
    this.#files = {
      name,
      random,
      disk: undefined,
      restored: undefined,
      isFull: false,
      nowMs: () => world.scheduler.elapsedMs,
      newEntry: () => world.ledger.newEntry(),
      reach: (peer) => this.#serversInReach.get(peer),
      onAcknowledged: (_term, log, position) =>
        world.ledger.onAcknowledged({ lineage: this.#files.disk!.lineage, log, position }),
    };
  }

  get isRunning(): boolean {
    return this.#boot !== undefined;
  }

  get isReachable(): boolean {
    return (
      this.#boot !== undefined && !this.isCut && this.#boot.process.pausedUntilMs <= this.#world.scheduler.elapsedMs
    );
  }

  start(): void {
    if (this.#boot !== undefined) return;

    const { scheduler, stage, ledger, backups, log } = this.#world;
    const process = new VirtualProcess(this.name, scheduler, this.#random.fork());
    const database = new DatabaseModel(this.#files, backups);
    const session = { ledger, random: process.random, primary: () => this.#primary };

    process.enter(() => {
      const runner = new RunnerModel({
        process,
        stage,
        database,
        migrate: (command, run) => void migrate(command, { ...session, run }),
      });
      const peer = startSimulatedPeer({ node: this, process }, this.#world, runner, log);
      this.#boot = { process, database, runner, peer, requests: new Set() };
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
    if (this.#boot !== undefined) this.#boot.process.pausedUntilMs = this.#world.scheduler.elapsedMs + ms;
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

  get #serversInReach(): ReadonlyMap<string, PostgresModel> {
    const reached = this.#world.machines.filter((one) => one === this || (one.isReachable && !this.isCut));

    return new Map(reached.flatMap((one) => (one.#boot ? [[one.name, one.#boot.database.server]] : [])));
  }

  /** The open primary of the term that this machine knows. */
  get #primary(): PostgresModel | undefined {
    const term = this.#boot?.database.server.state?.term;

    return [...this.#serversInReach.values()].find(({ state }) => state?.isOpen && state.term === term);
  }
}
