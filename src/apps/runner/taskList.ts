import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Duplex, PassThrough } from 'node:stream';
import type { RunnerReport, Traffic } from '../hosting/index.ts';
import { Build } from './instance/build.ts';
import { Command, type CommandInit } from './instance/command.ts';
import { Exec } from './instance/exec.ts';
import { Files } from './instance/files.ts';
import type { Instance } from './instance/instance.ts';
import { Program } from './instance/program.ts';
import type { Workloads } from './instance/workloads.ts';
import { failurePollMs, freeDiskBytesMin, measureMs } from './limits.ts';
import type { PortOfService } from './links/index.ts';
import {
  KeptLogs,
  logCleanupMs,
  type Machine,
  machineMemory,
  ProcessSurvey,
  remove,
  spaceOf,
  Terminal,
} from './machine/index.ts';
import type { ClientEvent, CommandInput, CommandOrder, TerminalResize } from './messages.ts';
import { Standby } from './release/index.ts';
import {
  type ClientTask,
  type CommandTask,
  isContainerTask,
  type PackedRelease,
  type PlacedTask,
  type Task,
} from './workload/index.ts';

/** A command of an operator. */
interface ClientCommand {
  readonly command: Command | Build | Exec;
  /** Callbacks for when the client has received a piece of output, the oldest first. */
  readonly acknowledgements: (() => void)[];
  readonly input: PassThrough | undefined;
  readonly terminal: Terminal | undefined;
}

/** Everything that runs on this machine for applications. */
export class TaskList {
  readonly #folder: string;
  readonly #workloads: Workloads;
  readonly #machine: Machine;
  readonly #instances = new Map<string, Instance>();
  #backendsByApp = new Map<string, readonly (Program | Files)[]>();
  readonly #stopping = new Set<string>();
  #wanted = new Map<string, PlacedTask>();
  readonly #logs: KeptLogs;
  readonly #commands = new Map<string, ClientCommand>();
  /** Processor time and requests of ended instances, so that counters never decrease. */
  readonly #past = new Map<string, Traffic>();
  readonly #standby: Standby;
  readonly #survey = new ProcessSurvey();
  #failures = 0;

  constructor(folder: string, workloads: Workloads) {
    this.#folder = folder;
    this.#workloads = workloads;
    this.#machine = workloads.machine;
    this.#standby = new Standby((packed) => workloads.releases.folderOf(packed), this.#machine.changed);
    this.#logs = new KeptLogs(folder, (name) => this.#instances.has(name));
    void this.#clear(readdirSync(folder));
    setInterval(() => this.#logs.removeOld(), logCleanupMs).unref();
    setInterval(() => this.#measure(), measureMs).unref();
    setInterval(() => this.#reportNewFailures(), failurePollMs).unref();
  }

  /** Failures are reported at once, so that a failing release or canary is rolled back quickly. */
  #reportNewFailures(): void {
    const failures = this.backends.reduce((sum, { tracker }) => sum + tracker.figures.failures, 0);
    if (failures > this.#failures) this.#machine.changed();
    this.#failures = failures;
  }

  /** The instances that can serve requests. */
  get backends(): readonly (Program | Files)[] {
    return [...this.#instances.values()].filter(isBackend);
  }

  /** The digests of the images that instances and commands use. */
  get images(): readonly string[] {
    return this.#tasks.filter(isContainerTask).flatMap((task) => task.container.image?.digest ?? []);
  }

  /** The applications with an instance or a command on this machine. */
  get apps(): ReadonlySet<string> {
    return new Set(this.#tasks.map(({ app }) => app));
  }

  get #tasks(): readonly Task[] {
    const all = [...this.#instances.values(), ...[...this.#commands.values()].map(({ command }) => command)];
    return all.map(({ task }) => task);
  }

  backendsOf(app: string): readonly (Program | Files)[] {
    return this.#backendsByApp.get(app) ?? [];
  }

  /** `standby`: releases that are installed, but not started. */
  follow(tasks: readonly PlacedTask[], standby: readonly PackedRelease[] = []): void {
    this.#standby.follow(standby);
    this.#wanted = new Map(tasks.map((task) => [`${task.app}.${task.id}`, task]));
    for (const [name, instance] of this.#instances) {
      if (this.#stopping.has(name)) continue;

      const task = this.#wanted.get(name);
      if (task !== undefined) {
        instance.follow(task);
        continue;
      }

      this.#stopping.add(name);
      void instance.stop().then(() => this.#remove(name, instance));
    }
    this.#beginWanted();
  }

  /** Shortens the stop of containers, because other peers are about to replace them. */
  hurry(): void {
    for (const one of this.#instances.values()) if (one instanceof Program) one.hurry();
  }

  /** Ends the jobs and release commands, which do not begin again. */
  failRuns(problem: string): void {
    for (const one of this.#instances.values()) if (one instanceof Command) void one.fail(problem);
  }

  /** Sets the time for the open requests of instances that stop, unless a successor waits for their folder. */
  setPatience(patienceMs: number): void {
    for (const one of this.#instances.values())
      if (one instanceof Files || (one instanceof Program && one.task.storage === undefined))
        one.tracker.patienceMs = patienceMs;
  }

  /** Opens a TCP connection to an instance; undefined if it refuses. */
  async connect(app: string, id: string, port: PortOfService): Promise<Duplex | undefined> {
    const instance = this.#instances.get(`${app}.${id}`);
    return instance instanceof Program ? instance.openStream(port) : undefined;
  }

  #beginWanted(): void {
    for (const [name, task] of this.#wanted)
      if (!this.#instances.has(name)) this.#instances.set(name, this.#begin(name, task));
    this.#backendsByApp = new Map();
    for (const one of this.backends) this.#backendsByApp.set(one.app, [...this.backendsOf(one.app), one]);
    this.#machine.changed();
  }

  /** Processes of a previous runner may still write until its guard has killed them. */
  async #clear(left: readonly string[]): Promise<void> {
    await this.#machine.isAlone;
    for (const name of left) if (!this.#instances.has(name)) this.#keep(name);
    this.#workloads.layers.isSettled = true;
  }

  /** Removes the files of an ended instance or run, except its written layer and its log. */
  #keep(name: string): void {
    this.#workloads.layers.keep(join(this.#folder, name));
    this.#logs.keep(name);
  }

  /** Runs a command of an operator. */
  run(
    { task, hasInput, terminal: size }: CommandOrder,
    print: (chunk: Buffer, isError: boolean) => void,
  ): Promise<number> {
    const folder = join(this.#folder, `${task.app}.${task.id}`);
    const taken: (() => void)[] = [];
    const printed = (chunk: Buffer, isError: boolean): void | Promise<void> => {
      if (!this.#commands.has(task.id)) return;
      const next = new Promise<void>((resolve) => taken.push(resolve));
      print(chunk, isError);
      return next;
    };

    const input = hasInput ? new PassThrough() : undefined;
    const terminal = size && new Terminal(size);
    const command = this.#beginCommand(task, folder, { print: printed, input, terminal });

    this.#commands.set(task.id, { command, acknowledgements: taken, input, terminal });
    return command.code.finally(() => {
      this.#commands.delete(task.id);
      void remove(folder);
    });
  }

  #beginCommand(task: ClientTask, folder: string, init: CommandInit): ClientCommand['command'] {
    switch (task.kind) {
      case 'build':
        return new Build(task, folder, this.#machine, init.print);
      case 'command':
        return new Command(task, folder, this.#workloads, init);
      case 'exec': {
        const instance = this.#instances.get(`${task.app}.${task.instance}`);
        return new Exec(task, instance instanceof Program ? instance : undefined, init);
      }
    }
  }

  resize({ id, columns, rows }: TerminalResize): void {
    this.#commands.get(id)?.terminal?.resize({ columns, rows });
  }

  onClientEvent({ kind, id }: ClientEvent): void {
    const running = this.#commands.get(id);
    if (running === undefined) return;
    if (kind === 'taken') return running.acknowledgements.shift()?.();

    // The rest of the output is dropped.
    this.#commands.delete(id);
    for (const resolve of running.acknowledgements) resolve();
    void running.command.stop();
  }

  /** Passes input on to a command of an operator. Resolves when the command has read it. */
  async read({ id, bytes }: CommandInput): Promise<void> {
    const input = this.#commands.get(id)?.input;
    if (input === undefined || input.writableEnded) return;
    if (bytes === '') input.end();
    else await new Promise<unknown>((resolve) => input.write(bytes, 'base64', resolve));
  }

  #begin(name: string, task: PlacedTask): Instance {
    const folder = join(this.#folder, name);

    switch (task.kind) {
      case 'instance':
        return new Program(task, folder, this.#workloads);
      case 'site':
        return new Files(task, this.#workloads);
      case 'command':
        return this.#beginRun(task, folder);
    }
  }

  #beginRun(task: CommandTask, folder: string): Command {
    const log = this.#machine.logIn(folder);
    const command = new Command(task, folder, this.#workloads, { print: (chunk) => log.write(chunk) });
    const endText = (): string =>
      command.wasStopped ? 'The run was stopped.' : `The run ended: ${command.report.problem}`;

    void command.code.then((code) => code !== 0 && log.note(endText()));
    return command;
  }

  #remove(name: string, instance: Instance): void {
    if (isBackend(instance)) {
      const traffic = trafficOf(instance);
      this.#past.set(nameOf(traffic), sum(this.#past.get(nameOf(traffic)), traffic));
    }

    this.#instances.delete(name);
    this.#stopping.delete(name);
    this.#keep(name);

    // A run starts only once (HOST-2). An instance may have been requested again since it was stopped.
    if (instance instanceof Command) this.#wanted.delete(name);
    this.#beginWanted();
  }

  #measure(): void {
    const running = [...this.#instances.values()].filter((one) => one instanceof Program);

    // The processes of a starting container may not be marked yet.
    if (running.some(({ report }) => report.state === 'starting')) this.#survey.clear();

    if (running.length > 0) this.#survey.run((all) => running.flatMap((one) => one.measure(all)));
    this.#machine.changed();
  }

  get report(): Pick<
    RunnerReport,
    'instances' | 'traffic' | 'freeBytes' | 'hasRoom' | 'installing' | 'installed' | 'memory' | 'machineMemory'
  > {
    const all = [...this.#instances.values()];
    const traffic = new Map(this.#past);
    for (const one of this.backends) {
      const own = trafficOf(one);
      traffic.set(nameOf(own), sum(traffic.get(nameOf(own)), own));
    }

    const releases = new Set(all.map(nameOf));
    for (const name of this.#past.keys()) if (!releases.has(name)) this.#past.delete(name);

    const requestedBytes = all.reduce((bytes, { task }) => bytes + task.memoryBytes, 0);
    const { total, free } = machineMemory();
    return {
      installing: this.#workloads.releases.installing,
      installed: this.#standby.installed,
      instances: all.map((one) => one.report),
      traffic: [...traffic.values()],
      memory: all.flatMap((one) => (one instanceof Program ? one.memory : [])),
      // Elsewhere caches count as used.
      machineMemory: process.platform === 'linux' ? { totalBytes: total, availableBytes: free } : undefined,
      freeBytes: Math.round(Math.max(free / 2, total * promisedShare - requestedBytes)),
      hasRoom: spaceOf(this.#folder).free > freeDiskBytesMin,
    };
  }
}

/** Instances may reserve this share of the machine's memory, or half of the free memory. */
const promisedShare = 0.8;

function isBackend(instance: Instance): instance is Program | Files {
  return !(instance instanceof Command);
}

function nameOf({ app, service, release }: Pick<Traffic, 'app' | 'service' | 'release'>): string {
  return `${app} ${service} ${release}`;
}

function trafficOf({ task: { app, service, release }, tracker, cpuMs }: Program | Files): Traffic {
  return { app, service, release, cpuMs: Math.round(cpuMs), ...tracker.figures };
}

function sum(a: Traffic | undefined, b: Traffic): Traffic {
  if (a === undefined) return b;
  const lists = (one: readonly number[], other: readonly number[]) => one.map((count, i) => count + (other[i] ?? 0));
  return {
    ...b,
    requests: a.requests + b.requests,
    failures: a.failures + b.failures,
    cpuMs: a.cpuMs + b.cpuMs,
    latencies: lists(a.latencies, b.latencies),
    idleLatencies: lists(a.idleLatencies, b.idleLatencies),
  };
}
