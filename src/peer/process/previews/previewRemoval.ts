import { addressesIn, deletedKeptMs, idOfRecord, isDataSet, partsOfDataName } from '../../../apps/hosting/index.ts';
import { type Result, success } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { appStoresPrefixOf, systemRecords } from '../../../store/records/index.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { deleteStoreKeys } from '../records/index.ts';
import type { AppStore } from '../runtime/index.ts';
import type { Preview } from './previews.ts';

const { apps, certificates, data, failedOrders, functions, previews, workflows } = systemRecords;

/** Removes expired previews in two steps, each of which can be repeated: first the application, then its data. */
export class PreviewRemoval {
  readonly #root: Root;
  readonly #store: AppStore;
  readonly #log: Log;
  #isSweeping = false;

  constructor(root: Root, store: AppStore, log: Log) {
    this.#root = root;
    this.#store = store;
    this.#log = log;
  }

  /** Ends a preview now. Returns false for another application. */
  async end(name: string): Promise<Result<boolean, string>> {
    return this.#removeApp(this.#root.records, name, Number.POSITIVE_INFINITY);
  }

  /** `records`: with the fence of the manager. */
  async sweep(records: RecordStore): Promise<void> {
    if (this.#isSweeping) return;

    this.#isSweeping = true;
    try {
      const all = await records.list(previews);
      for (const [name, { isEnding, expiresMs }] of all.ok ? all.value : []) {
        if (isEnding) await this.#deleteData(records, name);
        else if (expiresMs <= Date.now()) await this.#removeApp(records, name, Date.now());
      }
    } finally {
      this.#isSweeping = false;
    }
  }

  /** A deployment may have given it more time since it was read. */
  async #removeApp(records: RecordStore, name: string, nowMs: number): Promise<Result<boolean, string>> {
    const done = await records.transact(async (tx) => {
      const [preview, app] = await Promise.all([tx.get(previews.at(name)), tx.get(apps.at(name))]);
      if (preview === undefined || preview.expiresMs > nowMs) return undefined;

      // A restore has put another application in its place.
      if (app !== undefined && app.expiresMs === undefined && !preview.isEnding) {
        tx.delete(previews.at(name));
        return undefined;
      }

      tx.delete(apps.at(name));
      tx.put(previews.at(name), { ...preview, isEnding: true });
      return app?.releases.map(({ files }) => files) ?? [];
    });
    if (!done.ok) return done;

    if (done.value !== undefined) void this.#store.removeFiles(done.value);
    return success(done.value !== undefined);
  }

  /** An instance that is still stopping, or a restore, could write keys again. */
  async #deleteData(records: RecordStore, name: string): Promise<void> {
    const [hosts, all] = await Promise.all([this.#store.hosts(), this.#store.apps()]);
    if (all === undefined || hosts?.every(({ instances }) => instances.every(({ app }) => app !== name)) !== true)
      return;

    const running = await records.list(workflows);
    if (!running.ok || [...running.value.values()].some(({ app }) => app === name)) return;

    const isReplaced = all.some((app) => app.name === name && app.releases.length > 0);
    if (!isReplaced && !(await deleteStoreKeys(this.#root, appStoresPrefixOf(name))).ok) return;

    const done = await records.transact(async (tx) => {
      const preview = await tx.get(previews.at(name));
      if (!preview?.isEnding) return;

      tx.delete(previews.at(name));
      if (((await tx.get(apps.at(name)))?.releases.length ?? 0) > 0) return;

      for (const store of (await tx.list(functions)).keys())
        if (store.startsWith(appStoresPrefixOf(name))) tx.delete(functions.at(store));

      await deleteSets(tx, name);
      await deleteCertificates(tx, preview);
    });

    if (done.ok) this.#log.note('info', 'applications', () => `the preview ${name} is removed, with its data`);
  }
}

async function deleteSets(tx: RecordTransaction, app: string): Promise<void> {
  const sets = [...(await tx.list(data)).values()].filter(isDataSet);

  for (const set of sets.filter(({ name }) => partsOfDataName(name).app === app)) {
    const deleted = { kind: 'deleted', id: set.id, name: set.name } as const;
    tx.delete(data.at(idOfRecord(set)));
    tx.put(data.at(idOfRecord(deleted)), deleted, { expiresAfterMs: deletedKeptMs });
  }
}

/** A certificate stays if an operator has set it, or another application names its domain. */
async function deleteCertificates(tx: RecordTransaction, { domains }: Preview): Promise<void> {
  const others = [...(await tx.list(apps)).values()].flatMap(({ releases }) => releases.flatMap(addressesIn));

  for (const domain of domains.filter((one) => others.every((address) => address.domain !== one))) {
    if ((await tx.get(certificates.at(domain)))?.isGiven === false) tx.delete(certificates.at(domain));
    tx.delete(failedOrders.at(domain));
  }
}
