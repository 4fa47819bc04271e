import type { InstanceReport, InstanceState } from '../../hosting/index.ts';
import { isContainerTask, type PlacedTask, serviceOf } from '../workload/index.ts';
import type { Workloads } from './workloads.ts';

/** The state and the report that programs, static sites and commands have in common. */
export abstract class Instance<T extends PlacedTask = PlacedTask> {
  task: T;
  protected readonly workloads: Workloads;
  protected state: InstanceState = 'preparing';
  /** When the state began, in milliseconds since 1970. */
  protected sinceMs = Date.now();
  protected restarts = 0;
  protected problem = '';
  protected isStopping = false;

  constructor(task: T, workloads: Workloads) {
    this.task = task;
    this.workloads = workloads;
  }

  abstract stop(): Promise<void>;

  /** A container may wait for others, and may pass to the next release. */
  follow(task: T): void {
    if (isContainerTask(task)) this.task = task;
  }

  get app(): string {
    return this.task.app;
  }

  get id(): string {
    return this.task.id;
  }

  /** Empty for a command, as in reports. */
  get service(): string {
    return serviceOf(this.task) ?? '';
  }

  get release(): number {
    return this.task.release;
  }

  get isReady(): boolean {
    return this.state === 'ready';
  }

  get report(): InstanceReport {
    const { app, id, release } = this.task;
    const { service, state, sinceMs, restarts, problem, isolation } = this;
    return { app, id, service, release, state, sinceMs, restarts, problem, isolation };
  }

  protected get isolation(): InstanceReport['isolation'] {
    return this.workloads.machine.shownIsolation(this.task);
  }

  protected setState(state: InstanceState, problem = '', sinceMs = Date.now()): void {
    this.state = state;
    this.problem = problem;
    this.sinceMs = sinceMs;
    this.workloads.machine.changed();
  }
}
