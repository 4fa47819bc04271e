import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { Site } from '../drivers/index.ts';
import { type Backend, type Outcome, RequestTracker, type ResponseObserver, withRequestId } from '../ingress/index.ts';
import { restartMsMax } from '../limits.ts';
import type { SiteTask } from '../workload/index.ts';
import { Instance } from './instance.ts';
import type { Workloads } from './workloads.ts';

/** An instance that serves the files of a folder. It needs no process of its own. */
export class Files extends Instance<SiteTask> implements Backend {
  readonly tracker = new RequestTracker();
  readonly headers = {};
  readonly cpuMs = 0;
  /** Files are the same on all instances, so no session affinity is needed. */
  readonly affinityKey = '';
  #site: Site | undefined;

  constructor(task: SiteTask, workloads: Workloads) {
    super(task, workloads);
    void this.#begin();
  }

  /** Unpacks the release. Retries after a pause, for example if the disk was full. */
  async #begin(): Promise<void> {
    while (this.#site === undefined && !this.isStopping) {
      try {
        this.#site = await Site.open(await this.workloads.releases.folderOf(this.task), this.task);
        if (!this.isStopping) this.setState('ready');
      } catch (error) {
        if (this.isStopping) return;
        this.setState('failing', (error as Error).message);
        await pause(restartMsMax / 4);
        this.restarts++;
      }
    }
  }

  get isEnding(): boolean {
    return this.isStopping && this.#site !== undefined;
  }

  /** Serving files runs no code of the application. */
  protected override get isolation(): 'jail' {
    return 'jail';
  }

  async serve(
    request: IncomingMessage,
    response: ServerResponse,
    _headers: IncomingHttpHeaders,
    observer?: ResponseObserver,
  ): Promise<Outcome> {
    if (this.#site === undefined) return 'again';
    const onResponse = this.tracker.begin();
    await this.#site.serve(request, withRequestId(response), observer?.compressor);
    onResponse(response.statusCode >= 500);
    this.tracker.end();
    return 'done';
  }

  connect(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    this.setState('stopping');
    await this.tracker.drain();
  }
}
