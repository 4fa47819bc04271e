import { setTimeout as pause } from 'node:timers/promises';
import {
  type Assignment,
  dataNameOf,
  type MachineData,
  type Runner,
  type RunnerOrder,
  type RunnerReport,
  StoreAccess,
} from '../../../apps/hosting/index.ts';
import type { DataMessage } from '../../../apps/runner/index.ts';
import { assert, failure, success } from '../../../foundation/base/index.ts';
import type { ConversionRunner } from '../../../peer/process/longOperations/index.ts';
import { RunnerData } from '../../../peer/process/runtime/index.ts';
import type { VirtualProcess } from '../../../sdk/virtualTime/index.ts';
import { type SimulatedRun, SimulatedRunner } from '../../models/index.ts';
import { appName, digestInRegistry, faultyCommand, jobCommand, postgresMajor } from '../applications.ts';
import {
  copyMsMax,
  instanceBytes,
  jobMsMax,
  jobStepMs,
  machineBytes,
  shortBytes,
  stepMs,
  storeTimeoutMs,
  storeWriteMs,
  trialMsMax,
} from '../limits.ts';
import type { Machine, Surroundings } from '../machine.ts';
import { ShopPrograms } from '../points/shopPrograms.ts';
import { writeCommand } from '../store/storeWrites.ts';
import type { DataModel } from './dataModel.ts';
import { IngressModel } from './ingressModel.ts';
import { migrate } from './migration.ts';

export interface RunnerModelInit {
  readonly machine: Machine;
  readonly process: VirtualProcess;
  readonly data: DataModel;
  readonly world: Surroundings;
}

const durations = { startMs: 1_500, stopMs: 1_000, runMs: 0 };
const containers = { isRoot: true, architecture: 'amd64', missing: [] };

/** Models the runner of one peer: its instances, its runs, its data, and the jobs of a conversion. */
export class RunnerModel implements Runner, ConversionRunner {
  readonly data = new RunnerData();
  /** Its instances ask it in the place of the gateway. */
  readonly storeAccess = new StoreAccess();
  readonly ingress: IngressModel;
  /** Only in a world with a volume. */
  readonly shop: ShopPrograms | undefined;
  beginGuardWork: Runner['beginGuardWork'];
  readonly #init: RunnerModelInit;
  readonly #programs: SimulatedRunner;
  #hasBackupFolder = false;
  /** By the name of a folder: a value for the instance that uses it or waits for it. */
  #claims: MachineData['claims'] = {};
  /** The applications whose database is being copied. */
  readonly #converting: string[] = [];
  #changed: () => void = () => undefined;
  #reported = '';

  constructor(init: RunnerModelInit) {
    const { process, world } = init;
    this.#init = init;

    this.#programs = new SimulatedRunner({
      peer: process.name,
      stage: world.stage,
      behaviour: {
        ...durations,
        fault: ({ command }) => (command === faultyCommand ? 'exit code 1' : undefined),
        execute: (task, run) => this.#execute(task, run),
        mustWait: (task) => task.keep !== undefined && (this.shop?.mustWait(task) ?? !this.#hasFolder(task)),
      },
      hasRoom: () => true,
      nowMs: () => world.clocks.wallMsOf(process.name),
      after: process.after,
    });

    const { storeAccess } = this;
    this.shop = world.hasVolume ? new ShopPrograms({ ...init, storeAccess }, this.#programs) : undefined;

    const ready = () => this.#programs.tasksIn('ready');
    this.ingress = new IngressModel({
      machine: init.machine,
      world,
      ready,
      shop: this.shop,
      onChange: () => this.#changed(),
    });

    setInterval(() => this.#step(), stepMs);
    if (!world.hasVolume) setInterval(() => this.#writeToStores(), storeWriteMs);
  }

  get report(): RunnerReport {
    const { folders, pinned, volumes, databases } = this.data;
    const data = { folders, pinned, volumes, databases };
    const { report } = this.#programs;

    return { ...report, ...this.ingress.report, ...this.#memoryOf(report), containers, ...data };
  }

  #memoryOf({ instances }: RunnerReport): Pick<RunnerReport, 'memory' | 'machineMemory'> {
    const running = instances.filter(({ state, service }) => state === 'ready' && service !== '');
    const memory = running.map(({ app, service, id }) => ({
      app,
      service,
      id,
      bytes: instanceBytes,
      ownBytes: instanceBytes,
    }));
    const leftBytes = this.#init.machine.isShortOfMemory ? shortBytes : machineBytes;

    return {
      memory,
      machineMemory: {
        totalBytes: machineBytes,
        availableBytes: Math.max(0, leftBytes - running.length * instanceBytes),
      },
    };
  }

  watch(changed: () => void): void {
    this.#changed = changed;
    this.#programs.watch(changed);
  }

  onMembersChanged(): void {
    setImmediate(() => this.data.onChange());
  }

  follow(order: RunnerOrder): void {
    const keepers = order.assignments.filter(({ keep }) => keep !== undefined);
    this.#claims = Object.fromEntries(keepers.map((task) => [folderNameOf(task), task.id]));

    this.ingress.follow(order);
    this.data.specs = order.data ?? [];
    this.data.hasStores = order.hasStores === true;
    this.#programs.follow(order);
  }

  followData(order: DataMessage): void {
    this.data.onOrder(order);
    this.#reported = '';
    this.#hasBackupFolder = order.backup !== undefined;
    this.#init.data.repository = order.repository;
    this.#init.data.follow(order);
  }

  hasCommandOf(app: string): boolean {
    return this.#converting.includes(app);
  }

  /** Each image passes its trial, and each page is served. */
  readonly runJob = (async (job, _say, left) => {
    if (job.kind === 'page') return success({ url: job.page.url, status: 200 });
    if (job.kind === 'registry') return success(job.asksFor === 'tags' ? [] : [digestInRegistry(job.reference)]);
    assert(job.kind === 'trial', 'the workflows need no other job');

    const isDone = await this.#work(trialMsMax, left);
    return isDone ? success({ postgres: { major: postgresMajor, collations: '' } }) : failure('it was cancelled');
  }) as ConversionRunner['runJob'];

  /** The database gets the writes that the folder has at the start. */
  async convertDatabase(
    ...[source, _server, record, say, left]: Parameters<ConversionRunner['convertDatabase']>
  ): ReturnType<ConversionRunner['convertDatabase']> {
    const { data, process, world } = this.#init;
    const writes = [...data.folderOf(folderNameOf(source))!.files!.writes];
    say('Copying the database');

    this.#converting.push(source.app);
    const isDone = await this.#work(copyMsMax, left);
    this.#converting.splice(this.#converting.indexOf(source.app), 1);
    if (!isDone) return failure('it was cancelled');
    if (process.random.chance(world.failureShare)) return failure('the copy differs from its source');

    data.install(record, writes);
    return success(undefined);
  }

  /** The machine has crashed. */
  end(): void {
    this.#programs.end();
  }

  /** Returns false if the signal has ended the work. */
  #work(msMax: number, signal: AbortSignal): Promise<boolean> {
    return pause(this.#init.process.random.below(msMax), true, { signal }).catch(() => false);
  }

  #execute(task: Assignment, { isStopped, exit }: SimulatedRun): void {
    const { machine, process, data, world } = this.#init;
    const { random } = process;
    let hasExited = false;

    const run: SimulatedRun = {
      isStopped,
      exit(problem) {
        hasExited = true;
        exit(problem);
      },
    };
    const isRunning = (): boolean => !hasExited && !isStopped();
    world.runWatch.onBegin({ task, machine, beganMs: performance.now(), isRunning });
    if (task.app === appName && task.command === jobCommand) void this.shop?.write({ kind: 'job', task }, isRunning);

    if (task.command !== jobCommand) world.onDataUse(task);
    if (task.command === jobCommand) void this.#runJobCommand(run);
    else void migrate(task.command, { ledger: world.ledger, random, run, primary: () => data.primaryOf(task.app) });
  }

  async #runJobCommand(run: SimulatedRun): Promise<void> {
    const { process, world } = this.#init;
    const endMs = performance.now() + process.random.below(jobMsMax);

    do await pause(jobStepMs);
    while (performance.now() < endMs && !world.isQuiet && !run.isStopped());

    if (!run.isStopped()) run.exit();
  }

  #hasFolder(task: Assignment): boolean {
    const name = folderNameOf(task);

    return this.#init.data.folderOf(name)?.isOpenFor(this.#claims[name]) ?? false;
  }

  #step(): void {
    const { data } = this.#init;
    data.step();
    this.shop?.step();

    for (const task of this.#programs.tasksIn('ready'))
      if (task.keep !== undefined && this.#hasFolder(task)) data.folderOf(folderNameOf(task))!.use(data.repository);

    this.#report();
  }

  /** Like the real one, it reports after each order and each change. */
  #report(): void {
    const { machine, data } = this.#init;
    const { freeBytes } = machine.space;
    const changing = { ...data.states, freeBytes, hasBackupFolder: this.#hasBackupFolder, claims: this.#claims };
    const text = JSON.stringify(changing);
    if (text === this.#reported) return;

    this.#reported = text;
    const fixed = {
      relay: machine.name,
      majors: [postgresMajor],
      architecture: 'x64',
      containers,
      hasLocalBackups: true as const,
    };
    this.data.onReport({ ...fixed, ...changing });
  }

  #writeToStores(): void {
    const { machine, process, world } = this.#init;

    for (const instance of this.#programs.tasksIn('ready'))
      for (const { service } of instance.uses.filter(({ isStore, isDatabase }) => isStore && !isDatabase)) {
        const store = dataNameOf(instance.app, service);
        if (instance.kind === 'run' || !this.storeAccess.isOpen(store, performance.now())) continue;

        const command = writeCommand(store, world.ledger.newEntry());
        const call = { command, timeoutMs: storeTimeoutMs, tag: 0, storeEpoch: this.storeAccess.epochOf(store) };
        world.keys.call({ node: machine, process, instance }, call, () => undefined);
      }
  }
}

function folderNameOf({ app, service, keeper = service }: Assignment): string {
  return dataNameOf(app, keeper);
}
