import type { App } from '../../../apps/hosting/index.ts';
import { kindOf } from '../../../apps/hosting/service/index.ts';
import { type Bytes, bytesOfKey, failure, type Key, type Result, success } from '../../../foundation/base/index.ts';
import { localApp } from '../../../management/httpApi/index.ts';
import {
  namePattern,
  RecordView,
  RingView,
  readAll,
  recordPrefix,
  ringPrefix,
} from '../../../sdk/appSdk/core/index.ts';
import { ask, bridgeOf, bytes, bytesKey, type Store } from '../../../sdk/client/index.ts';
import type { RowAnswer } from '../../../store/command/index.ts';
import { storePrefixOf, systemRecords } from '../../../store/records/index.ts';
import { localStoreMsMax } from '../core/limits.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { withTimeLimit } from '../core/timeLimit.ts';

/** One of an application's stores, with the records of its loops and components. */
export interface AppStore {
  readonly app: string;
  readonly prefix: Key;
  readonly view: RecordView;
  readonly ringView: RingView;
  /** The types of its callable components. */
  readonly types: readonly string[];
}

/** A type of callable components, with its store. */
export interface StoredType extends AppStore {
  readonly type: string;
}

/** Reads what `selfman/app` keeps in the stores of applications. */
export class AppStores {
  readonly store: Store<string, unknown>;
  readonly #records: RecordStore;

  constructor(store: Store<string, unknown>, records: RecordStore) {
    this.store = store;
    this.#records = records;
  }

  /** Returns the stores of one application, or of all. The root key space counts as that of `localApp`. */
  async read(app?: string): Promise<Result<readonly AppStore[], string>> {
    const apps = await this.#records.list(systemRecords.apps);
    if (!apps.ok) return apps;

    const found: AppStore[] = [];
    for (const one of [...apps.value.values()].filter(({ name }) => (app ?? name) === name)) {
      for (const prefix of prefixesOf(one)) {
        const store = await this.#readStore(one.name, prefix);
        if (!store.ok) return store;
        found.push(store.value);
      }
    }

    const isNameTaken = [...apps.value.values()].some(({ name }) => name === localApp);
    if (isNameTaken || (app ?? localApp) !== localApp) return success(found);

    // An unavailable cell of the root key space must not hide the deployed applications.
    const reading = this.#readStore(localApp, '');
    const local = await (app === undefined ? withTimeLimit(reading, localStoreMsMax) : reading);
    if (local?.ok === false && app !== undefined) return local;

    return success(local?.ok ? [...found, local.value] : found);
  }

  async types(app: string): Promise<Result<readonly StoredType[], string>> {
    const found = await this.read(app);
    if (!found.ok) return found;

    return success(found.value.flatMap((store) => store.types.map((type) => ({ ...store, type }))));
  }

  /** Undefined if the key is missing. */
  async valueAt(key: Key): Promise<Result<Bytes | undefined, string>> {
    const entry = await this.store.as(bytesKey, bytes).get(bytesOfKey(key));
    return entry.ok ? success(entry.value?.value) : failure(entry.error.message);
  }

  /** Returns the rows of a store whose keys begin with `start`, without the prefix of the store. */
  async rows(prefix: Key, start: Key): Promise<Result<readonly RowAnswer[], string>> {
    const answer = await ask(bridgeOf(this.store), readAll(prefix + start));
    if (!answer.ok) return failure(answer.error.message);
    const rows = answer.value.kind === 'rows' ? answer.value.rows : [];
    return success(rows.map((row) => ({ ...row, key: row.key.slice(prefix.length) })));
  }

  async #readStore(app: string, prefix: Key): Promise<Result<AppStore, string>> {
    const [records, rings] = await Promise.all([this.rows(prefix, recordPrefix), this.rows(prefix, ringPrefix)]);
    if (!records.ok) return records;
    if (!rings.ok) return rings;

    const ringView = new RingView(rings.value);
    const types = [...ringView.rings.keys()].filter((type) => namePattern.test(type));
    return success({ app, prefix, view: new RecordView(records.value), ringView, types });
  }
}

function prefixesOf({ name: app, releases }: App): readonly Key[] {
  const stores = releases.flatMap(({ services }) => services.filter((one) => kindOf(one) === 'redis'));
  return [...new Set(stores.map(({ name }) => storePrefixOf(`${app}.${name}`)))];
}
