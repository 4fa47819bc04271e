import { partsOfDataName, usedStoresOf } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { StoreReport } from '../../../management/httpApi/index.ts';
import { storePrefixOf, systemRecords } from '../../../store/records/index.ts';
import type { Root } from '../core/root.ts';
import { deleteStoreKeys, storesWithKeys } from '../records/index.ts';
import { inUseText } from './dataAdmin.ts';

const { apps, functions, workflows } = systemRecords;

/** The operations of operators on the Redis stores of applications. A store exists while it has keys. */
export class StoreAdmin {
  readonly #root: Pick<Root, 'bridge' | 'records'>;

  constructor(root: Pick<Root, 'bridge' | 'records'>) {
    this.#root = root;
  }

  /** Lists those of one application, or of all. */
  async list(app?: string): Promise<Result<readonly StoreReport[], string>> {
    const [stores, all] = await Promise.all([storesWithKeys(this.#root, app), this.#root.records.list(apps)]);
    if (!stores.ok) return stores;
    if (!all.ok) return all;

    const used = new Set([...all.value.values()].flatMap(usedStoresOf));
    return success(stores.value.map((name) => ({ ...partsOfDataName(name), isUsed: used.has(name) })));
  }

  /** Deletes the keys and the functions of an unused store. It ends when an application or a restore takes the store. */
  async delete(name: string): Promise<Result<undefined, string>> {
    const free = await this.#checkFree(name);
    if (!free.ok) return free;

    const prefix = storePrefixOf(name);
    const deleted = await deleteStoreKeys(this.#root, prefix, () => this.#checkFree(name));
    if (!deleted.ok) return failure(`${partlyDeleted} ${name}: ${deleted.error}`);

    const done = await this.#root.records.transact(async (tx) => void tx.delete(functions.at(prefix)));
    return done.ok ? done : failure(`${partlyDeleted} ${name}: ${done.error}`);
  }

  async #checkFree(name: string): Promise<Result<undefined, string>> {
    const { records } = this.#root;
    const owner = partsOfDataName(name).app;
    const [app, running] = await Promise.all([records.get(apps.at(owner)), records.list(workflows)]);
    if (!app.ok) return app;
    if (!running.ok) return running;

    if (app.value !== undefined && usedStoresOf(app.value).includes(name)) return failure(inUseText(name));
    if ([...running.value.values()].some((one) => one.app === owner))
      return failure(`an operation on the data of ${owner} is in progress. selfman operations shows it`);

    return success(undefined);
  }
}

/** The start of the problem of a deletion that has ended midway. */
export const partlyDeleted = 'Some keys may be deleted from';
