import type { InstanceReport, InstanceState } from '../../hosting/index.ts';
import type { Task } from '../messages.ts';
import type { Machine } from './machine.ts';

/** The state and the report that programs, static sites and commands have in common. */
export abstract class Instance {
  task: Task;
  protected readonly machine: Machine;
  protected state: InstanceState = 'preparing';
  /** When the state began, in milliseconds since 1970. */
  protected sinceMs = Date.now();
  protected restarts = 0;
  protected problem = '';
  protected isStopping = false;

  constructor(task: Task, machine: Machine) {
    this.task = task;
    this.machine = machine;
  }

  abstract stop(): Promise<void>;

  /** A container may wait for others, and may pass to the next release. */
  follow(task: Task): void {
    if (task.container !== undefined) this.task = task;
  }

  get app(): string {
    return this.task.app;
  }

  get service(): string {
    return this.task.service;
  }

  get release(): number {
    return this.task.release;
  }

  get isReady(): boolean {
    return this.state === 'ready';
  }

  get report(): InstanceReport {
    const { app, id, service, release } = this.task;
    const { state, sinceMs, restarts, problem, isolation } = this;
    return { app, id, service, release, state, sinceMs, restarts, problem, isolation };
  }

  protected get isolation(): InstanceReport['isolation'] {
    return this.machine.shownIsolation(this.task);
  }

  protected setState(state: InstanceState, problem = '', sinceMs = Date.now()): void {
    this.state = state;
    this.problem = problem;
    this.sinceMs = sinceMs;
    this.machine.changed();
  }
}
