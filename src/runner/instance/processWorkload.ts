import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { buildFolder } from '../build/layout.ts';
import { fixedReleasePath } from '../isolation/jail.ts';
import type { MemoryGroup } from '../isolation/memoryGroups.ts';
import { hardMemoryFactor } from '../limits.ts';
import type { Task } from '../messages.ts';
import { environmentOf } from './environment.ts';
import { type CheckRequest, type OnCheck, runHealthChecks } from './healthCheck.ts';
import type { Machine } from './machine.ts';
import { memoryProblem } from './memoryUse.ts';
import { connectTo } from './ports.ts';
import type { ProcessGroup } from './processGroup.ts';
import type { Workload, WorkloadInit, WorkloadStart } from './workload.ts';

/** A command that runs with the programs of the machine. */
export class ProcessWorkload implements Workload {
  readonly #task: Task;
  readonly #machine: Machine;
  readonly #init: WorkloadInit;
  readonly #port: number;
  #host = '127.0.0.1';
  #memoryGroup: MemoryGroup | undefined;

  /** `port`: 0 for a run. */
  constructor(task: Task, machine: Machine, init: WorkloadInit, port: number) {
    this.#task = task;
    this.#machine = machine;
    this.#init = init;
    this.#port = port;
  }

  get release(): string {
    return this.#init.release;
  }

  get fault(): string | undefined {
    const { memoryBytes } = this.#task;
    return this.#memoryGroup?.wasExceeded ? memoryProblem(hardMemoryFactor * memoryBytes, memoryBytes) : undefined;
  }

  start({ kept, print, input, variables }: WorkloadStart): ProcessGroup {
    const task = this.#task;
    const { folder, release, services } = this.#init;
    const isBuilding = task.buildIn !== '';
    const home = this.#machine.makeHome(task, folder, isBuilding);

    // A build may write its own path into its results.
    const hasFixedPath = this.#machine.shownIsolation(task) === 'jail' && existsSync(join(release, buildFolder));
    const shown = hasFixedPath ? fixedReleasePath : release;
    const env = { ...environmentOf(task, { port: this.#port, release: shown, home, services }), ...variables };

    const memoryGroups = task.kind === 'program' ? this.#machine.memoryGroups : undefined;
    const memoryGroup = memoryGroups?.create(hardMemoryFactor * task.memoryBytes);
    this.#memoryGroup = memoryGroup;

    return this.#machine.start(task, { release, hasFixedPath, home, env, input, isBuilding, memoryGroup, kept }, print);
  }

  connect(): Promise<Socket | undefined> {
    return connectTo(this.#host, this.#port);
  }

  runChecks(request: CheckRequest, onResult: OnCheck): Promise<string> {
    return runHealthChecks(
      { ...request, port: this.#port, protocol: this.#task.protocol },
      (isReady, problem, host) => {
        this.#host = host;
        onResult(isReady, problem);
      },
    );
  }

  close(): void {
    this.#memoryGroup?.remove();
  }
}
