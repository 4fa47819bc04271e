import { RecordView, readAll, recordPrefix } from '../../../appSdk/core/index.ts';
import { failure, type Key, type Result, success } from '../../../base/index.ts';
import { ask, bridgeOf, type Store } from '../../../client/index.ts';
import type { RowAnswer } from '../../../command/index.ts';
import { type App, isKeyStore } from '../../../hosting/index.ts';
import { storePrefixOf, systemRecords } from '../../../records/index.ts';
import type { RecordStore } from '../records/recordStore.ts';

/** One of an application's stores, with the records of its loops and components. */
export interface AppStore {
  readonly app: string;
  readonly prefix: Key;
  readonly view: RecordView;
}

/** Reads what `selfman/app` keeps in the stores of applications. */
export class AppStores {
  readonly store: Store<string, unknown>;
  readonly #records: RecordStore;

  constructor(store: Store<string, unknown>, records: RecordStore) {
    this.store = store;
    this.#records = records;
  }

  /** Returns the stores of one application, or of all. */
  async read(app?: string): Promise<Result<readonly AppStore[], string>> {
    const apps = await this.#records.list(systemRecords.apps);
    if (!apps.ok) return apps;

    const found: AppStore[] = [];
    for (const one of [...apps.value.values()].filter(({ name }) => (app ?? name) === name)) {
      for (const prefix of prefixesOf(one)) {
        const rows = await this.rows(prefix, recordPrefix);
        if (!rows.ok) return rows;
        found.push({ app: one.name, prefix, view: new RecordView(rows.value) });
      }
    }

    return success(found);
  }

  /** Returns the rows of a store whose keys begin with `start`, without the prefix of the store. */
  async rows(prefix: Key, start: Key): Promise<Result<readonly RowAnswer[], string>> {
    const answer = await ask(bridgeOf(this.store), readAll(prefix + start));
    if (!answer.ok) return failure(answer.error.message);
    const rows = answer.value.kind === 'rows' ? answer.value.rows : [];
    return success(rows.map((row) => ({ ...row, key: row.key.slice(prefix.length) })));
  }
}

function prefixesOf({ name: app, releases }: App): readonly Key[] {
  const stores = releases.flatMap(({ services }) => services.filter(isKeyStore));
  return [...new Set(stores.map(({ name }) => storePrefixOf(`${app}.${name}`)))];
}
