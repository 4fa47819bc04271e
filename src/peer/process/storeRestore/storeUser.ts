import { setTimeout as pause } from 'node:timers/promises';
import { partsOfDataName, stoppingStoresOf } from '../../../apps/hosting/index.ts';
import { type AppReport, localApp } from '../../../management/httpApi/index.ts';
import { leaseKey, memberKey, readAll } from '../../../sdk/appSdk/core/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { type RecordStore, unreachable } from '../core/recordStore.ts';
import { poll } from '../core/timeLimit.ts';
import type { HostedApps } from '../hosting/index.ts';
import { leaseWaitMsMax, reportRetryMs, stopMsMax } from './limits.ts';
import type { StoreSpace } from './storeSpace.ts';

/** Returns the name under which a restore takes its claim. No application has the name of the store `local`. */
export function appOfStore(name: string): string {
  return name === localApp ? `(${localApp})` : partsOfDataName(name).app;
}

export interface StoreUserParts {
  readonly apps: Pick<HostedApps, 'list'>;
  /** Whether all peers know `levelFor.storeEpochs`. */
  hasStoreEpochs(): Promise<boolean>;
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

  /** Throws if the writes of the application cannot be fenced. */
  async requireEpochs(): Promise<void> {
    if (this.#space.name !== localApp && !(await this.#parts.hasStoreEpochs()))
      throw new Error('some peers run an earlier version, which cannot fence a store. Upgrade them first');
  }

  /**
   * OPS-14: afterwards no write of the application takes effect, however late it arrives. That lasts until the stop of
   * the store ends, so nothing has to undo it.
   */
  async fence(records: RecordStore): Promise<void> {
    const { name, codec } = systemRecords.apps.at(this.#app);
    const found = await records.byName(codec).get(name);
    if (!found.ok) throw new Error(unreachable);
    if (found.value === undefined) return;

    const { value: app, version } = found.value;
    if (!stoppingStoresOf(app).includes(this.#space.name)) throw new Error(`${this.#app} is no longer stopped`);

    await this.#space.refuseEpochsBelow(version);
  }

  /**
   * Lets the reported instances and runs make their last writes. Throws if they go on, or programs with loops or
   * components that the system has not started.
   */
  async whenStopped(): Promise<void> {
    const hasEnded = async () => {
      const { instances = [], runs = [] } = (await this.#report()) ?? {};

      return (instances.length === 0 && runs.every(({ state }) => state !== 'begun')) || undefined;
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
