import type { App } from '../../../apps/hosting/index.ts';
import { prefixRange } from '../../../foundation/base/index.ts';
import { RangeKeys, rangeCount } from '../../../sdk/appSdk/core/index.ts';
import { ask, bridgeOf } from '../../../sdk/client/index.ts';
import { timerReadingsMax, timerRetryMs } from '../core/limits.ts';
import type { AppStores } from './appStores.ts';

interface Reading {
  readonly name: string;
  /** Undefined while it is being read. */
  nextMs: number | undefined;
}

/** Finds the next timer of the callable components of an application, so that it wakes in time (SLEEP-2). */
export class AppTimers {
  readonly #stores: AppStores;
  readonly #onRead: () => void;
  /** By application, the oldest first. */
  readonly #readings = new Map<string, Reading>();

  constructor(stores: AppStores, onRead: () => void) {
    this.#stores = stores;
    this.#onRead = onRead;
  }

  /** Returns infinity if there is no timer, and undefined until the reading with this name has ended. */
  nextMsOf(app: App, name: string): number | undefined {
    const known = this.#readings.get(app.name);
    if (known?.name === name) return known.nextMs;

    const reading: Reading = { name, nextMs: undefined };
    this.#readings.delete(app.name);
    this.#readings.set(app.name, reading);
    for (const oldest of [...this.#readings.keys()].slice(0, -timerReadingsMax)) this.#readings.delete(oldest);

    void this.#read(app).then((nextMs) => this.#finish(app.name, reading, nextMs));
    return undefined;
  }

  #finish(app: string, reading: Reading, nextMs: number | undefined): void {
    reading.nextMs = nextMs;
    if (nextMs !== undefined) return this.#onRead();

    setTimeout(() => this.#readings.get(app) === reading && this.#readings.delete(app), timerRetryMs).unref();
  }

  /** Returns undefined if the store does not answer. */
  async #read(app: App): Promise<number | undefined> {
    const types = await this.#stores.types(app.name);
    if (!types.ok) return undefined;

    let nextMs = Number.POSITIVE_INFINITY;
    for (const { prefix, type } of types.value) {
      const ranges = Array.from({ length: rangeCount }, (_, range) => new RangeKeys(type, range));
      const times = await Promise.all(ranges.map((keys) => this.#firstIn(prefix, keys)));
      if (times.includes(undefined)) return undefined;

      nextMs = Math.min(nextMs, ...(times as number[]));
    }

    return nextMs;
  }

  /** The keys belong to the application, so one may hold no time. */
  async #firstIn(prefix: string, keys: RangeKeys): Promise<number | undefined> {
    const limits = { rowsMax: 1, bytesMax: 1, isDown: false, withValues: false };
    const found = await ask(bridgeOf(this.#stores.store), {
      kind: 'range',
      ...prefixRange(prefix + keys.dueTimers),
      ...limits,
    });
    if (!found.ok || found.value.kind !== 'rows') return undefined;

    const [row] = found.value.rows;
    return (row && keys.timeOfDue(row.key.slice(prefix.length))) || Number.POSITIVE_INFINITY;
  }
}
