import { partsOfDataName } from '../../../apps/hosting/index.ts';
import { type AppReport, localApp } from '../../../management/httpApi/index.ts';
import { leaseKey, memberKey, readAll } from '../../../sdk/appSdk/core/index.ts';
import { poll } from '../core/timeLimit.ts';
import type { HostedApps } from '../hosting/index.ts';
import { leaseWaitMsMax, stopMsMax } from './limits.ts';
import type { StoreSpace } from './storeSpace.ts';

/** Undefined for the keys of no application. */
export function appOfStore(name: string): string | undefined {
  return name === localApp ? undefined : partsOfDataName(name).app;
}

/** The application that uses a store. It must not see the store while only some keys are restored. */
export class StoreUser {
  readonly app: string | undefined;
  readonly #apps: HostedApps;
  readonly #space: StoreSpace;

  constructor(apps: HostedApps, space: StoreSpace) {
    this.#apps = apps;
    this.#space = space;
    this.app = appOfStore(space.name);
  }

  async hasStore(): Promise<boolean> {
    const report = await this.#report();
    return (
      this.app === undefined || (report?.services.some(({ keyPrefix }) => keyPrefix === this.#space.prefix) ?? false)
    );
  }

  /** Whether the first release of the application is from after a time. */
  async isNewerThan(atMs: number): Promise<boolean> {
    return (await this.#report())?.releases.some((one) => one.number === 1 && one.atMs > atMs) ?? false;
  }

  async isRunning(): Promise<boolean> {
    return (await this.#report())?.isStopped === false;
  }

  async change(what: 'stop' | 'start'): Promise<void> {
    const changed = await this.#apps.admin.change(this.app!, what);
    if (!changed.ok) throw new Error(`${this.app} does not ${what}: ${changed.error}`);
  }

  /** Throws if instances go on, or programs with loops or components that the system has not started. */
  async whenUnused(): Promise<void> {
    const hasEnded = async () => ((await this.#report())?.instances.length ? undefined : true);
    if (!(await poll(hasEnded, stopMsMax))) throw new Error(`the instances of ${this.app} do not stop`);

    const hasNoLease = async () => {
      const leases = await Promise.all(
        [leaseKey(''), memberKey('')].map((prefix) => this.#space.rows(readAll(prefix))),
      );
      return leases.flat().length === 0 ? true : undefined;
    };
    if (!(await poll(hasNoLease, leaseWaitMsMax)))
      throw new Error(`a program runs loops or components in ${this.#space.name}. Stop it first`);
  }

  async #report(): Promise<AppReport | undefined> {
    if (this.app === undefined) return undefined;

    const reports = await this.#apps.list();
    if (!reports.ok) throw new Error(reports.error);
    return reports.value.find(({ name }) => name === this.app);
  }
}
