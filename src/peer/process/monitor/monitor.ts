import { join } from 'node:path';
import { bucketOf, latencyBuckets } from '../../../apps/hosting/index.ts';
import type { Log, Meter } from '../../../foundation/world/index.ts';
import { historyFolderName } from '../../../foundation/world/real/index.ts';
import type { Figures } from '../../../redis/gateway/index.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import type { AppRuntime } from '../runtime/index.ts';
import { residentBytes } from '../status/index.ts';
import { HistoryFolder } from './historyFolder.ts';
import { fine, sampleStopMsMax } from './limits.ts';
import { threadTimes } from './processor.ts';
import { sampleBetween } from './sample.ts';
import { SurgeDetector } from './surgeDetector.ts';
import type { Totals } from './totals.ts';

interface MonitorInit {
  /** The data folder; undefined if nothing may be stored in it. */
  readonly folder: string | undefined;
  readonly figures: Figures;
  readonly runtime: AppRuntime;
  readonly meter: Meter;
  readonly log: Log;
}

/** Samples the metrics of this peer into its history. */
export class Monitor {
  readonly history: HistoryFolder | undefined;
  readonly surgeDetector = new SurgeDetector();
  readonly #init: MonitorInit;
  /** The buckets of the latencies of commands, and then their sum. */
  readonly #latencies = new Float64Array(latencyBuckets + 1);
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> | undefined;

  constructor(init: MonitorInit) {
    this.#init = init;
    this.history = init.folder === undefined ? undefined : new HistoryFolder(join(init.folder, historyFolderName));
    const latencies = this.#latencies;
    init.figures.onLatency = (ms) => {
      latencies[bucketOf(ms)]!++;
      latencies[latencyBuckets]! += ms;
    };

    const { runner } = init.runtime;
    if (runner !== undefined) runner.onPreviewGone = (app) => void this.#removeHistoryOf(app);
  }

  /** Files that stay after a failure expire as usual. */
  async #removeHistoryOf(app: string): Promise<void> {
    await this.#writing;
    await this.history?.remove(app).catch(() => undefined);
  }

  /** The address at which programs on this machine reach the Redis port; empty without one. */
  get localRedis(): string {
    return this.#init.runtime.redis;
  }

  start(): void {
    this.#schedule(this.totals());
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    if (this.#writing !== undefined) await withTimeLimit(this.#writing, sampleStopMsMax);
  }

  totals(): Totals {
    const { figures, meter, runtime } = this.#init;
    const { commands, errors, clients, bytesIn, bytesOut } = figures;
    const { traffic = [], memory = [] } = runtime.runner?.report ?? {};
    return {
      ...meter.read(),
      ...threadTimes(),
      commands,
      errors,
      clients,
      traffic,
      appMemory: memory,
      clientBytes: bytesIn + bytesOut,
      atMs: performance.now(),
      memoryBytes: residentBytes(),
      latencies: [...this.#latencies.subarray(0, latencyBuckets)],
      latencySumMs: this.#latencies[latencyBuckets]!,
    };
  }

  /** Samples are taken just after the start of each step, so that a timer that is a little off misses none. */
  #schedule(before: Totals): void {
    const delayMs = 1.05 * fine.stepMs - (Date.now() % fine.stepMs);
    this.#timer = setTimeout(() => this.#tick(before), delayMs).unref();
  }

  #tick(before: Totals): void {
    const now = this.totals();
    const sample = sampleBetween(before, now);
    this.surgeDetector.add(sample);

    // A sample is dropped while the disk still writes the one before.
    this.#writing ??= this.history
      ?.add(Date.now(), sample)
      .catch((error: Error) => this.#init.log.note('debug', 'history', () => `A sample was lost: ${error.message}`))
      .finally(() => {
        this.#writing = undefined;
      });

    this.#schedule(now);
  }
}
