import type { Socket } from 'node:net';
import { assert, shellWord } from '../../../../foundation/base/index.ts';
import {
  connectTo,
  freePort,
  hardMemoryFactor,
  type Machine,
  type MemoryGroup,
  memoryProblem,
  type OpenPorts,
  type ProcessGroup,
  type StartRequest,
} from '../../machine/index.ts';
import {
  type CheckRequest,
  type Driver,
  environmentOf,
  type OnCheck,
  runHealthChecks,
  secretValuesOf,
  type Workload,
  type WorkloadEntry,
  type WorkloadInit,
  type WorkloadStart,
  type WorkloadTask,
} from '../../workload/index.ts';
import { type LocalAccess, openLocalAccess } from './localAccess.ts';
import { viewOfRelease } from './releaseView.ts';

/** Runs tasks with the programs of the machine. */
export function processDriver(machine: Machine): Driver<WorkloadTask> {
  return {
    async prepare(task, init) {
      const port = task.kind === 'instance' ? await freePort() : undefined;
      const access = await openLocalAccess(machine, task, { ...init, port });
      return new ProcessWorkload({ ...task, stores: access.stores }, machine, init, { port, access });
    },
  };
}

interface Network {
  /** Undefined for a command. */
  readonly port: number | undefined;
  readonly access: LocalAccess;
}

/** A command that runs with the programs of the machine. */
class ProcessWorkload implements Workload {
  readonly #task: WorkloadTask;
  readonly #machine: Machine;
  readonly #init: WorkloadInit;
  readonly #port: number | undefined;
  readonly #access: LocalAccess;
  #surroundings: StartRequest | undefined;
  #host = '127.0.0.1';
  #memoryGroup: MemoryGroup | undefined;
  #openPorts: OpenPorts | undefined;

  constructor(task: WorkloadTask, machine: Machine, init: WorkloadInit, { port, access }: Network) {
    this.#task = task;
    this.#machine = machine;
    this.#init = init;
    this.#port = port;
    this.#access = access;
  }

  get release(): string {
    return this.#init.release;
  }

  get secretValues(): readonly string[] {
    return secretValuesOf(this.#task, this.#init.services);
  }

  get fault(): string | undefined {
    const { memoryBytes } = this.#task;
    return this.#memoryGroup?.wasExceeded ? memoryProblem(hardMemoryFactor * memoryBytes, memoryBytes) : undefined;
  }

  get portWarning(): string | undefined {
    return this.#openPorts?.warning;
  }

  start({ kept, print, input, terminal, variables }: WorkloadStart): ProcessGroup {
    const task = this.#task;
    const { folder, release, services } = this.#init;
    const home = this.#machine.makeHome(task, folder);

    const { shown, hasFixedPath } = viewOfRelease(release, this.#machine.shownIsolation(task));
    const env = { ...environmentOf(task, { port: this.#port, release: shown, home, services }), ...variables };

    const memoryGroups = task.kind === 'instance' ? this.#machine.memoryGroups : undefined;
    const memoryGroup = memoryGroups?.create(hardMemoryFactor * task.memoryBytes);
    this.#memoryGroup = memoryGroup;

    this.#surroundings = { release, hasFixedPath, home, env, kept, isOffline: task.isOffline };
    const group = this.#machine.start(task, { ...this.#surroundings, input, terminal, memoryGroup }, print);
    this.#access.bind?.(group);

    if (task.kind === 'instance') this.#openPorts = this.#machine.confinement.watchPorts(task, group);
    return group;
  }

  /** No program can enter a jail without the rights of root, so it gets a second one with the same folders. */
  enter({ words, print, input, terminal }: WorkloadEntry): ProcessGroup {
    assert(this.#surroundings !== undefined, 'only a started workload is entered');

    const task = { ...this.#task, command: `exec ${words.map(shellWord).join(' ')}` };
    const group = this.#machine.start(task, { ...this.#surroundings, input, terminal }, print);
    this.#access.bind?.(group);

    return group;
  }

  connect(): Promise<Socket | undefined> {
    assert(this.#port !== undefined, 'only an instance gets connections');
    return connectTo(this.#host, this.#port);
  }

  runChecks(request: CheckRequest, onResult: OnCheck): Promise<string> {
    assert(this.#port !== undefined, 'only an instance has health checks');
    return runHealthChecks({ ...request, port: this.#port }, (isReady, problem, host) => {
      this.#host = host;
      if (isReady) this.#openPorts?.onReady();
      onResult(isReady, problem);
    });
  }

  close(): void {
    this.#memoryGroup?.remove();
    this.#access.end();
  }
}
