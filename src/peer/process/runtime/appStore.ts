import { createHash, randomBytes } from 'node:crypto';
import {
  type App,
  type AppPlacements,
  appsMax,
  type Host,
  hostsIn,
  keptReleasesOf,
  partBytes,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { View } from '../../../foundation/membership/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { filesPauseMs } from '../core/limits.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import { type AppState, putPendingChanges, readAppState } from '../workflows/index.ts';

const { apps, deployKey, files, hostReports, placements } = systemRecords;
const deployKeyBytes = 24;
const partDigits = 6;

type Changed = Result<App | undefined, string>;

/** The new records of an application. Without `app` it is removed, and without `placed` its runs stay as they are. */
export interface Update {
  readonly app: App | undefined;
  readonly placed?: AppPlacements | undefined;
  readonly pending?: AppState['pending'];
}

/** The records of applications, for operators. */
export class AppStore {
  readonly #records: RecordStore;
  readonly #view: () => Promise<View | undefined>;

  /** `view`: the peers as this one sees them now. */
  constructor(records: RecordStore, view: () => Promise<View | undefined>) {
    this.#records = records;
    this.#view = view;
  }

  /** Returns the deploy key. Without passwords it authorises deployments. Each peer's folder has a copy. */
  async deployKey(): Promise<string | undefined> {
    const found = await this.#records.transact(async (tx) => {
      const known = await tx.get(deployKey);
      if (known !== undefined) return known;
      const made = randomBytes(deployKeyBytes).toString('hex');
      tx.put(deployKey, made);
      return made;
    });
    return found.ok ? found.value : undefined;
  }

  /** Returns undefined while the store is unreachable, as do the next two methods. */
  async apps(): Promise<readonly App[] | undefined> {
    const found = await this.#records.list(apps);
    return found.ok ? [...found.value.values()] : undefined;
  }

  async placements(): Promise<ReadonlyMap<string, AppPlacements> | undefined> {
    const found = await this.#records.list(placements);
    return found.ok ? found.value : undefined;
  }

  /** Returns the reports of the peers that are alive. */
  async hosts(): Promise<readonly Host[] | undefined> {
    const [found, view] = await Promise.all([this.#records.list(hostReports), this.#view()]);
    return found.ok ? hostsIn([...found.value.values()], view) : undefined;
  }

  stateOf(name: string): Promise<Result<AppState, string>> {
    return this.#records.transact((tx) => readAppState(tx, name));
  }

  /** Changes an application in one transaction with reading it. `change` may throw a sentence. */
  change(name: string, change: (app: App | undefined) => App | undefined): Promise<Changed> {
    return this.#change(name, async (_, known) => () => ({ app: change(known) }));
  }

  /** The same for a change that depends on the other applications. */
  changeAmongAll(name: string, change: (app: App | undefined, all: readonly App[]) => App): Promise<Changed> {
    return this.#change(name, async (tx, known) => {
      const all = [...(await tx.list(apps)).values()];
      return () => ({ app: change(known, all) });
    });
  }

  /** The same for a change that depends on its operations. `all` is empty without `needsAll`. */
  changeInState(
    name: string,
    change: (state: AppState, all: readonly App[]) => Update,
    needsAll = false,
  ): Promise<Changed> {
    return this.#change(name, async (tx) => {
      const [state, all] = await Promise.all([readAppState(tx, name), needsAll ? tx.list(apps) : new Map()]);

      return () => {
        const { app, placed, pending } = change(state, [...all.values()]);

        return {
          app,
          placed: placed === state.placed ? undefined : placed,
          pending: pending === state.pending ? undefined : pending,
        };
      };
    });
  }

  async #change(
    name: string,
    prepare: (tx: RecordTransaction, known: App | undefined) => Promise<() => Update>,
  ): Promise<Changed> {
    const record = apps.at(name);
    const done = await this.#records.transact(async (tx) => {
      const known = await tx.get(record);
      const change = await prepare(tx, known);
      let update: Update;
      try {
        update = change();
      } catch (error) {
        return failure((error as Error).message);
      }

      if (known === undefined && (await tx.list(apps)).size >= appsMax)
        return failure(
          `a system has at most ${appsMax} applications, removed ones included. Delete one with selfman apps remove --forget`,
        );

      const { app, placed, pending } = update;
      if (pending?.length) putPendingChanges(tx, name, pending);
      if (placed !== undefined) tx.put(placements.at(name), placed);
      if (app === undefined) tx.delete(record);
      else tx.put(record, app);

      return success(app);
    });
    return done.ok ? done.value : done;
  }

  /** Stores the archive of a release in parts, with pauses in which other clients are served. */
  async saveFiles(hash: string, packed: Uint8Array): Promise<Result<undefined, string>> {
    for (let at = 0; at < packed.length; at += partBytes) {
      const part = String(at / partBytes).padStart(partDigits, '0');
      const stored = await this.#records.put(files.at(`${hash}/${part}`), packed.subarray(at, at + partBytes));
      if (!stored.ok) return stored;
      await new Promise((resolve) => setTimeout(resolve, filesPauseMs));
    }
    return success(undefined);
  }

  /** The packed files of a release; undefined if they cannot be read, or if parts of them are missing. */
  async readFiles(hash: string): Promise<Uint8Array | undefined> {
    const parts: Uint8Array[] = [];
    const sum = createHash('sha256');
    for await (const row of this.#partsOf(hash)) {
      if (!row.ok) return undefined;
      parts.push(row.value.value);
      sum.update(row.value.value);
    }
    return sum.digest('hex') === hash ? Buffer.concat(parts) : undefined;
  }

  /** Deletes the files of releases that no application has any more. */
  async removeFiles(hashes: readonly string[]): Promise<void> {
    const all = await this.apps();
    if (all === undefined) return;

    const used = new Set(all.flatMap(keptReleasesOf).map((release) => release.files));
    const parts = this.#records.byName(files.codec);
    for (const hash of hashes) {
      if (used.has(hash)) continue;
      for await (const row of this.#partsOf(hash)) if (row.ok) await parts.delete(row.value.key);
    }
  }

  #partsOf(hash: string) {
    return this.#records.byName(files.codec).scan({ prefix: files.at(`${hash}/`).name });
  }
}
