import { setTimeout as pause } from 'node:timers/promises';
import { partsOfDataName } from '../../../apps/hosting/index.ts';
import { type AppReport, localApp } from '../../../management/httpApi/index.ts';
import { leaseKey, memberKey, readAll } from '../../../sdk/appSdk/core/index.ts';
import { poll } from '../core/timeLimit.ts';
import type { HostedApps } from '../hosting/index.ts';
import { absentQuietMs, leaseWaitMsMax, quietMs, reportRetryMs, stopMsMax } from './limits.ts';
import type { StoreSpace } from './storeSpace.ts';

/** Returns the name under which a restore takes its claim. No application has the name of the store `local`. */
export function appOfStore(name: string): string {
  return name === localApp ? `(${localApp})` : partsOfDataName(name).app;
}

export interface StoreUserParts {
  readonly apps: Pick<HostedApps, 'list'>;
  /** Whether a peer is absent that has not left. Its instances are in no report. */
  lacksPeer(): Promise<boolean>;
}

/** The application that uses a store. It must not see the store while only some keys are restored. */
export class StoreUser {
  readonly #app: string;
  readonly #parts: StoreUserParts;
  readonly #space: StoreSpace;
  readonly #signal: AbortSignal;

  constructor(parts: StoreUserParts, space: StoreSpace, signal: AbortSignal) {
    this.#parts = parts;
    this.#space = space;
    this.#signal = signal;
    this.#app = appOfStore(space.name);
  }

  async hasStore(): Promise<boolean> {
    const { name, prefix } = this.#space;

    return (
      name === localApp || ((await this.#report())?.services.some(({ keyPrefix }) => keyPrefix === prefix) ?? false)
    );
  }

  /** Whether the first release of the application is from after a time. */
  async isNewerThan(atMs: number): Promise<boolean> {
    return (await this.#report())?.releases.some((one) => one.number === 1 && one.atMs > atMs) ?? false;
  }

  /** Throws if instances or runs go on, or programs with loops or components that the system has not started. */
  async whenUnused(): Promise<void> {
    // It begins with the first report without instances. They may have run until then, however long that has taken.
    let quiet: { readonly sinceMs: number; readonly lacksPeer: boolean } | undefined;

    // An instance that has just started is not in the reports yet, nor are those of a peer that has just returned.
    const hasEnded = async () => {
      const app = await this.#report();
      if (app === undefined) return true;

      const isBusy = app.instances.length > 0 || app.runs.some(({ state }) => state === 'begun');
      const lacksPeer = await this.#parts.lacksPeer();
      if (isBusy) quiet = undefined;
      else if (quiet?.lacksPeer !== lacksPeer) quiet = { sinceMs: performance.now(), lacksPeer };

      const neededMs = lacksPeer ? absentQuietMs : quietMs;
      return (quiet !== undefined && performance.now() - quiet.sinceMs > neededMs) || undefined;
    };
    if (!(await poll(hasEnded, stopMsMax))) throw new Error(`the instances of ${this.#app} do not stop`);

    const hasNoLease = async () => {
      const leases = await Promise.all(
        [leaseKey(''), memberKey('')].map((prefix) => this.#space.rows(readAll(prefix))),
      );
      return leases.flat().length === 0 ? true : undefined;
    };
    if (!(await poll(hasNoLease, leaseWaitMsMax)))
      throw new Error(`a program runs loops or components in ${this.#space.name}. Stop it first`);
  }

  /** While the store is unreachable it waits, until the lease of its workflow ends. */
  async #report(): Promise<AppReport | undefined> {
    for (; ; await pause(reportRetryMs)) {
      this.#signal.throwIfAborted();

      const reports = await this.#parts.apps.list();
      if (reports.ok) return reports.value.find(({ name }) => name === this.#app);
    }
  }
}
