import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { InstanceReport, InstanceState } from '../../hosting/index.ts';
import type { Backend, Outcome } from '../ingress/backend.ts';
import { Desk } from '../ingress/desk.ts';
import { restartMsMax } from '../limits.ts';
import type { Task } from '../messages.ts';
import type { Machine } from './machine.ts';
import { Site } from './site.ts';

/** An instance that serves the files of a folder. It needs no process of its own. */
export class Files implements Backend {
  readonly task: Task;
  readonly desk = new Desk();
  readonly headers = {};
  readonly cpuMs = 0;
  /** Files are the same everywhere, so no client needs to come back. */
  readonly affinityKey = '';
  readonly #machine: Machine;
  #state: InstanceState = 'preparing';
  #sinceMs = Date.now();
  #restarts = 0;
  #problem = '';
  #site: Site | undefined;

  constructor(task: Task, machine: Machine) {
    this.task = task;
    this.#machine = machine;
    void this.#begin();
  }

  /** Unpacks the release; again after a while if the disk was full. */
  async #begin(): Promise<void> {
    while (this.#site === undefined && !this.#isStopping) {
      try {
        this.#site = await Site.open(await this.#machine.releases.folderOf(this.task), this.task);
        if (!this.#isStopping) this.#become('ready');
      } catch (error) {
        if (this.#isStopping) return;
        this.#become('failing', (error as Error).message);
        await pause(restartMsMax / 4);
        this.#restarts++;
      }
    }
  }

  #become(state: InstanceState, problem = ''): void {
    [this.#state, this.#problem, this.#sinceMs] = [state, problem, Date.now()];
    this.#machine.changed();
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
    return this.#state === 'ready';
  }

  get isEnding(): boolean {
    return this.#isStopping && this.#site !== undefined;
  }

  get #isStopping(): boolean {
    return this.#state === 'stopping';
  }

  get report(): InstanceReport {
    const { app, id, service, release } = this.task;
    const [state, sinceMs, restarts, problem] = [this.#state, this.#sinceMs, this.#restarts, this.#problem];
    return { app, id, service, release, state, sinceMs, restarts, problem, isolation: 'jail' };
  }

  async serve(asked: IncomingMessage, answer: ServerResponse, _headers: IncomingHttpHeaders): Promise<Outcome> {
    if (this.#site === undefined) return 'again';
    const answered = this.desk.begin();
    await this.#site.serve(asked, answer);
    answered(answer.statusCode >= 500);
    this.desk.end();
    return 'done';
  }

  connect(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async stop(): Promise<void> {
    this.#become('stopping');
    await this.desk.drain();
  }
}
