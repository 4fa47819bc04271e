import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { appsMax } from '../../../apps/hosting/index.ts';
import { appMetrics, type HistoryReport, historyMinutesMax, peerMetrics } from '../../../management/httpApi/index.ts';
import { pruneEveryMs } from './limits.ts';
import { MetricHistory, type TimeRange } from './metricHistory.ts';
import type { Sample } from './sample.ts';

/** The names of files begin with the number of their format. */
const peerName = '1-peer';
const appPrefix = '1-app-';

/** The history of a peer and of its applications. */
export class HistoryFolder {
  readonly #path: string;
  readonly #peer: MetricHistory;
  /** The applications of the last sample. */
  #apps = new Map<string, MetricHistory>();
  #prunedMs = Number.NEGATIVE_INFINITY;

  constructor(path: string) {
    this.#path = path;
    this.#peer = new MetricHistory(join(path, peerName), peerMetrics);
  }

  async add(atMs: number, { peer, apps }: Sample): Promise<void> {
    const hasNewApp = [...apps.keys()].some((app) => !this.#apps.has(app));
    this.#apps = new Map([...apps.keys()].map((app) => [app, this.#historyOf(app)]));
    await this.#peer.add(atMs, peer).catch(async () => {
      // Not recursive: a data folder that was removed must not come back.
      await mkdir(this.#path, 0o700).catch(() => undefined);
      await this.#peer.add(atMs, peer);
    });

    for (const [app, values] of apps) await this.#apps.get(app)!.add(atMs, values);
    if (hasNewApp || Math.abs(atMs - this.#prunedMs) >= pruneEveryMs) await this.#prune(atMs);
  }

  /** `app`: a valid name of an application; undefined for the peer itself. */
  read(app: string | undefined, nowMs: number, range: TimeRange): Promise<HistoryReport> {
    return (app === undefined ? this.#peer : this.#historyOf(app)).read(nowMs, range);
  }

  async remove(app: string): Promise<void> {
    const names = (await readdir(this.#path)).filter((name) => name.startsWith(`${appPrefix}${app}.`));

    for (const name of names) await rm(join(this.#path, name), { force: true });
  }

  #historyOf(app: string): MetricHistory {
    return this.#apps.get(app) ?? new MetricHistory(join(this.#path, appPrefix + app), appMetrics);
  }

  /** Removes the files of applications that have expired, and the oldest ones above the limit. */
  async #prune(nowMs: number): Promise<void> {
    this.#prunedMs = nowMs;
    const names = (await readdir(this.#path)).filter((name) => name.startsWith(appPrefix));
    const paths = names.map((name) => join(this.#path, name));
    const files = await Promise.all(paths.map(async (path) => ({ path, atMs: (await stat(path)).mtimeMs })));
    for (const [i, { path, atMs }] of files.sort((a, b) => b.atMs - a.atMs).entries())
      if (i >= 2 * appsMax || nowMs - atMs > historyMinutesMax * 60_000) await rm(path, { force: true });
  }
}
