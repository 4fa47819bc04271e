import type {
  Assignment,
  InstanceReport,
  InstanceState,
  Runner,
  RunnerOrder,
  RunnerReport,
} from '../../apps/hosting/index.ts';
import type { Stage } from './stage.ts';

/** How the instances of an application behave. */
export interface Behaviour {
  /** Why an instance ends soon after its start; undefined: it runs. */
  readonly fault?: (task: Assignment) => string | undefined;
  /** Carries out a run, instead of letting `runMs` pass. */
  readonly execute?: (task: Assignment, run: SimulatedRun) => void;
  /** Whether an instance must still wait, as for its folder. */
  readonly mustWait?: (task: Assignment) => boolean;
  readonly startMs: number;
  readonly stopMs: number;
  readonly runMs: number;
}

/** The process of a job or a release command. */
export interface SimulatedRun {
  isStopped(): boolean;
  /** Without a problem the exit code is 0. */
  exit(problem?: string): void;
}

interface Instance {
  readonly task: Assignment;
  state: InstanceState;
  sinceMs: number;
  restarts: number;
  problem: string;
}

export interface SimulatedRunnerInit {
  readonly peer: string;
  readonly stage: Stage;
  readonly behaviour: Behaviour;
  /** Whether its disk has room for a release. */
  readonly hasRoom: () => boolean;
  readonly nowMs: () => number;
  readonly after: (delayMs: number, run: () => void) => void;
}

const freeBytes = 2 ** 33;
const restartMs = 2_000;

/** Models the instances of a peer: the same orders and reports as those of real processes. */
export class SimulatedRunner implements Runner {
  readonly #init: SimulatedRunnerInit;
  readonly #instances = new Map<string, Instance>();
  #changed: () => void = () => undefined;
  #isOver = false;

  constructor(init: SimulatedRunnerInit) {
    this.#init = init;
  }

  get report(): RunnerReport {
    const { peer } = this.#init;
    const instances = [...this.#instances.values()].map(
      ({ task: { app, id, service, release }, state, sinceMs, restarts, problem }): InstanceReport => ({
        app,
        id,
        service,
        release,
        state,
        sinceMs,
        restarts,
        problem,
        isolation: 'jail',
      }),
    );
    return {
      ingress: `${peer}:80`,
      relay: `${peer}:81`,
      problem: '',
      freeBytes,
      hasRoom: this.#init.hasRoom(),
      instances,
      traffic: [],
    };
  }

  /** The assignments of the instances in one state. */
  tasksIn(state: InstanceState): readonly Assignment[] {
    return [...this.#instances.values()].flatMap((one) => (one.state === state ? one.task : []));
  }

  watch(changed: () => void): void {
    this.#changed = changed;
  }

  follow({ assignments }: RunnerOrder): void {
    const wanted = new Map(assignments.map((task) => [`${task.app} ${task.id}`, task]));
    for (const [name, instance] of this.#instances) {
      if (wanted.has(name) || instance.state === 'stopping') continue;
      const isRun = instance.task.kind === 'run';
      this.#become(instance, 'stopping');
      this.#after(isRun ? 0 : this.#init.behaviour.stopMs, () => {
        this.#instances.delete(name);
        this.#changed();
      });
    }
    for (const [name, task] of wanted) if (!this.#instances.has(name)) this.#begin(name, task);
  }

  /** The machine fails: everything ends at once. */
  end(): void {
    for (const instance of this.#instances.values()) this.#become(instance, 'stopping');
    this.#isOver = true;
  }

  /** The ready instances end, and are started again. */
  crashInstances(): void {
    for (const instance of this.#instances.values()) if (instance.state === 'ready') this.#fail(instance, 'killed');
  }

  /** A ready instance has lost its volume, and starts again. That counts as no failure. */
  restart({ app, id }: Assignment): void {
    this.#start(this.#instances.get(`${app} ${id}`)!);
  }

  /** Whether an instance starts, runs or stops. */
  hasProcess({ app, id }: Assignment): boolean {
    const state = this.#instances.get(`${app} ${id}`)?.state;

    return state === 'starting' || state === 'ready' || state === 'stopping';
  }

  #begin(name: string, task: Assignment): void {
    const { stage, peer, nowMs, behaviour } = this.#init;
    const instance: Instance = { task, state: 'preparing', sinceMs: nowMs(), restarts: 0, problem: '' };
    this.#instances.set(name, instance);
    if (task.kind !== 'run') return this.#start(instance);

    stage.begin(task.app, task.id, peer);
    this.#become(instance, 'ready');

    const exit: SimulatedRun['exit'] = (problem) => this.#become(instance, 'ended', problem);
    if (behaviour.execute === undefined) this.#after(behaviour.runMs, () => exit(behaviour.fault?.(task)));
    else behaviour.execute(task, { isStopped: () => instance.state === 'stopping', exit });
  }

  #start(instance: Instance): void {
    const { behaviour } = this.#init;
    this.#become(instance, 'starting');
    this.#after(behaviour.startMs, () => {
      if (instance.state !== 'starting') return;
      if (behaviour.mustWait?.(instance.task)) return this.#start(instance);

      const fault = behaviour.fault?.(instance.task);
      if (fault === undefined) return this.#become(instance, 'ready');

      this.#fail(instance, fault);
    });
  }

  #fail(instance: Instance, problem: string): void {
    this.#become(instance, 'failing', problem);
    this.#after(restartMs, () => {
      if (instance.state !== 'failing') return;
      instance.restarts++;
      this.#start(instance);
    });
  }

  #after(delayMs: number, run: () => void): void {
    this.#init.after(delayMs, () => {
      if (!this.#isOver) run();
    });
  }

  #become(instance: Instance, state: InstanceState, problem = ''): void {
    const { app, service, kind } = instance.task;
    if (kind !== 'run' && (state === 'ready') !== (instance.state === 'ready'))
      this.#init.stage.change(app, service, state === 'ready' ? 1 : -1);
    instance.state = state;
    instance.problem = problem;
    instance.sinceMs = this.#init.nowMs();
    this.#changed();
  }
}
