import type { Random } from '../../../foundation/base/index.ts';
import { type Scheduler, VirtualProcess } from '../../virtualTime/index.ts';
import type { App } from '../app.ts';
import type { Turn } from '../core/index.ts';
import type { OnError } from '../errorLog.ts';
import type { CommitFault, Faults, HandlerFault } from './faults.ts';
import { settlingMs } from './limits.ts';
import type { Backend } from './simulatedClient.ts';
import { SimulatedInstance } from './simulatedInstance.ts';
import type { Trace } from './trace.ts';

/** Starts one type, loop or component in an instance. */
export type Start = (app: App) => Promise<unknown>;
/** The parts that each instance starts, by name. */
type Release = ReadonlyMap<string, Start>;

export interface DeploymentHost {
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly backend: Backend;
  readonly trace: Trace;
  readonly faults: Faults | undefined;
  onHandler(turn: Turn): void;
  onError(process: string, ...error: Parameters<OnError>): void;
}

interface Member {
  readonly instance: SimulatedInstance;
  /** Resolves when it has started its release. */
  readonly started: Promise<unknown>;
}

const commitFaultTexts: Readonly<Partial<Record<CommitFault, string>>> = {
  conflict: 'has a conflict at its commit',
  lostAnswer: 'loses the answer to its commit',
};

/** The instances of a simulated application. It rolls out releases, and replaces the instances that fail. */
export class Deployment {
  readonly #host: DeploymentHost;
  readonly #members: Member[];
  #release: Release = new Map();
  #started = 0;
  /** The end of the last change. Changes take turns. */
  #changed: Promise<unknown> = Promise.resolve();

  constructor(host: DeploymentHost, instances: number) {
    this.#host = host;
    this.#members = Array.from({ length: instances }, () => this.#start(this.#release));
  }

  /** Starts a part in all instances. If the name is taken, that is a new release. Rejects if an instance does. */
  deploy(name: string, start: Start): Promise<void> {
    return this.#change(async () => {
      const release = new Map(this.#release).set(name, start);

      if (this.#release.has(name)) await this.#rollOut(release, name);
      else await Promise.all(this.#members.map(({ instance }) => instance.run(start)));
      this.#release = release;
    });
  }

  /** Whether the release has a part with this name. */
  has(name: string): boolean {
    return this.#release.has(name);
  }

  /** Ends all instances without warning, and starts new ones. */
  crash(): Promise<void> {
    return this.#change(async () => {
      for (const { instance } of [...this.#members]) this.#crash(instance, 'crashes');
      await Promise.all(this.#members.map(({ started }) => started));
    });
  }

  /** Stops all instances as for a release. */
  close(): Promise<void> {
    return this.#change(() => Promise.all(this.#members.splice(0).map(({ instance }) => this.#stop(instance))));
  }

  #change(work: () => Promise<unknown>): Promise<void> {
    const { faults } = this.#host;
    const change = async (): Promise<void> => {
      if (faults !== undefined) faults.holds++;
      try {
        await Promise.all(this.#members.map(({ started }) => started));
        await work();
      } finally {
        if (faults !== undefined) faults.holds--;
        this.#keepHeartbeats(0);
      }
    };

    const changed = this.#changed.then(change);
    this.#changed = changed.catch(() => undefined);
    return changed;
  }

  /** Each new instance starts before an old one stops. One that fails leaves the old release in place. */
  async #rollOut(release: Release, name: string): Promise<void> {
    for (const [index, old] of this.#members.entries()) {
      const fresh = this.#start(release);
      this.#host.trace.note(fresh.instance.process.name, `starts with a new release of ${name}`);

      try {
        await fresh.started;
      } catch (thrown) {
        await this.#stop(fresh.instance);
        throw thrown;
      }

      this.#members[index] = fresh;
      await this.#stop(old.instance);
    }
  }

  #start(release: Release): Member {
    const { scheduler, random, backend } = this.#host;
    const process = new VirtualProcess(`web-${++this.#started}`, scheduler, random.fork());
    this.#keepHeartbeats(0);

    const instance: SimulatedInstance = new SimulatedInstance(backend, {
      process,
      waitFor: (promise) => promise,
      onError: (error, subject) => this.#host.onError(process.name, error, subject),
      onHandler: (turn) => this.#onHandler(instance, turn),
      onCommit: () => this.#onCommit(instance),
    });

    const started = instance.run(async (app) => {
      for (const start of release.values()) await start(app);
    });
    return { instance, started };
  }

  async #stop(instance: SimulatedInstance): Promise<void> {
    await instance.run((app) => app.close());
    instance.process.isDead = true;
    this.#keepHeartbeats(0);
  }

  #onHandler(instance: SimulatedInstance, turn: Turn): void {
    const { faults, trace } = this.#host;
    trace.noteHandler(instance.process.name, turn);
    this.#host.onHandler(turn);

    const fault = this.#isSteady(instance) ? faults?.atHandler() : undefined;
    if (fault !== undefined) this.#strike(instance, fault);
  }

  /** The handler still runs until it waits for something. */
  #strike(instance: SimulatedInstance, fault: HandlerFault): void {
    if (fault === 'crash') return this.#crash(instance, 'crashes');
    if (fault === 'pause') return this.#pause(instance);

    this.#host.trace.note(instance.process.name, 'is replaced');
    this.#replace(instance);
    this.#stop(instance).catch((thrown) => this.#host.onError(instance.process.name, thrown, 'close'));
  }

  #onCommit(instance: SimulatedInstance): CommitFault | undefined {
    // The rest of the turn in which it has crashed.
    if (instance.process.isDead) return 'crashBefore';

    const fault = this.#isSteady(instance) ? this.#host.faults?.atCommit() : undefined;
    const text = fault && commitFaultTexts[fault];
    if (text !== undefined) this.#host.trace.note(instance.process.name, text);

    if (fault === 'crashBefore') this.#crash(instance, 'crashes before its commit');
    if (fault === 'crashAfter') this.#crash(instance, 'crashes after its commit');
    if (fault === 'pause') this.#pause(instance);
    return fault;
  }

  /** False while it is replaced. */
  #isSteady(instance: SimulatedInstance): boolean {
    return this.#members.some((member) => member.instance === instance);
  }

  #crash(instance: SimulatedInstance, text: string): void {
    this.#host.trace.note(instance.process.name, text);
    instance.process.isDead = true;
    this.#replace(instance);
  }

  #pause({ process }: SimulatedInstance): void {
    const pauseMs = this.#host.faults!.pauseMs();
    this.#host.trace.note(process.name, `pauses for ${pauseMs} ms`);
    process.pausedUntilMs = this.#host.scheduler.elapsedMs + pauseMs;
    this.#keepHeartbeats(pauseMs);
  }

  #replace(instance: SimulatedInstance): void {
    const fresh = this.#start(this.#release);
    fresh.started.catch((thrown) => this.#host.onError(fresh.instance.process.name, thrown, 'start'));
    this.#members[this.#members.findIndex((member) => member.instance === instance)] = fresh;
  }

  #keepHeartbeats(outageMs: number): void {
    const { scheduler } = this.#host;
    scheduler.busyUntilMs = Math.max(scheduler.busyUntilMs, scheduler.elapsedMs + outageMs + settlingMs);
  }
}
