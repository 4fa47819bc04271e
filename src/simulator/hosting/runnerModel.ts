import type { Assignment, MachineData, Runner, RunnerOrder, RunnerReport } from '../../apps/hosting/index.ts';
import type { DataMessage } from '../../apps/runner/index.ts';
import { RunnerData } from '../../peer/process/runtime/index.ts';
import type { VirtualProcess } from '../../sdk/virtualTime/index.ts';
import { type SimulatedRun, SimulatedRunner, type Stage } from '../models/index.ts';
import type { DatabaseModel } from './databaseModel.ts';
import { jobMsMax, stepMs } from './limits.ts';

/** Instances with this command exit soon after their start. */
export const faultyCommand = 'crash';
/** Runs with this command only let time pass. */
export const jobCommand = 'work';

export interface RunnerModelInit {
  readonly process: VirtualProcess;
  readonly stage: Stage;
  readonly database: DatabaseModel;
  readonly migrate: (command: string, run: SimulatedRun) => void;
}

const durations = { startMs: 1_500, stopMs: 1_000, runMs: 0 };

/** Models the runner of one peer: its instances, its runs, and its copy of the one database. */
export class RunnerModel implements Runner {
  readonly data = new RunnerData();
  readonly #name: string;
  readonly #programs: SimulatedRunner;
  readonly #database: DatabaseModel;
  #hasBackupFolder = false;

  constructor({ process, stage, database, migrate }: RunnerModelInit) {
    const fault = ({ command }: Assignment): string | undefined =>
      command === faultyCommand ? 'exit code 1' : undefined;

    const execute = ({ command }: Assignment, run: SimulatedRun): void => {
      if (command === jobCommand) process.after(process.random.below(jobMsMax), () => run.exit());
      else migrate(command, run);
    };

    this.#name = process.name;
    this.#database = database;
    this.#programs = new SimulatedRunner({
      peer: process.name,
      stage,
      behaviour: { ...durations, fault, execute },
      hasRoom: () => true,
      nowMs: () => process.scheduler.nowMs,
      after: process.after,
    });

    setInterval(() => {
      database.step();
      this.data.onReport(this.#dataReport);
    }, stepMs);
  }

  get report(): RunnerReport {
    return this.#programs.report;
  }

  watch(changed: () => void): void {
    this.#programs.watch(changed);
  }

  onMembersChanged(): void {
    setImmediate(() => this.data.onChange());
  }

  follow(order: RunnerOrder): void {
    this.data.specs = order.data ?? [];
    this.#programs.follow(order);
  }

  followData(order: DataMessage): void {
    this.data.onOrder(order);
    this.#hasBackupFolder = order.backup !== undefined;
    for (const database of order.databases) this.#database.follow(database);
  }

  /** The machine has crashed. */
  end(): void {
    this.#programs.end();
  }

  get #dataReport(): MachineData {
    return {
      relay: this.#name,
      freeBytes: 2 ** 40,
      majors: [17],
      architecture: 'x64',
      hasBackupFolder: this.#hasBackupFolder,
      databases: this.#database.states,
      folders: {},
      claims: {},
    };
  }
}
