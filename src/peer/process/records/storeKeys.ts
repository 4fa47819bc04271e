/** The keys of the Redis stores of applications, in all Redis databases. */
import {
  failure,
  type Key,
  keyAfter,
  prefixRange,
  type Range,
  type Result,
  success,
} from '../../../foundation/base/index.ts';
import { ask } from '../../../sdk/client/index.ts';
import { appStoresRange, databaseCount, prefixOfDatabase } from '../../../store/command/index.ts';
import { appStoresPrefixOf, storeOfKey, storePrefixOf } from '../../../store/records/index.ts';
import { listedStoresMax, localStoreMsMax, namePageBytesMax, orphanPageRows } from '../core/limits.ts';
import type { Root } from '../core/root.ts';

type Host = Pick<Root, 'bridge'>;

const databasePrefixes = Array.from({ length: databaseCount }, (_, database) => prefixOfDatabase(database));

/** Returns `APP.SERVICE` for each store that has keys: of one application, or of all. */
export async function storesWithKeys(host: Host, app?: string): Promise<Result<readonly string[], string>> {
  const prefix = app === undefined ? appStoresRange.from : appStoresPrefixOf(app);
  const lists = await Promise.all(databasePrefixes.map((database) => storesIn(host, database, prefix)));
  const stores = new Set<string>();

  for (const list of lists) {
    if (!list.ok) return list;
    for (const store of list.value) stores.add(store);
  }

  return success([...stores].sort());
}

/** Reads one key of each store. A user may have written other keys among them, which count towards the limit. */
async function storesIn(host: Host, database: Key, prefix: Key): Promise<Result<readonly string[], string>> {
  const range = prefixRange(database + prefix);
  const stores: string[] = [];

  for (let { from } = range, reads = 0; reads < listedStoresMax; reads++) {
    const page = await keysIn(host, { ...range, from }, 1);
    if (!page.ok) return page;

    const [key] = page.value;
    if (key === undefined) return success(stores);

    const store = storeOfKey(key.slice(database.length));
    if (store !== undefined) stores.push(store);
    from = store === undefined ? keyAfter(key) : prefixRange(database + storePrefixOf(store)).to!;
  }

  return failure(`there are more than ${listedStoresMax} stores`);
}

/** Deletes the keys with the prefix of a store or an application. `check` may end that before each page. */
export async function deleteStoreKeys(
  host: Host,
  prefix: Key,
  check?: () => Promise<Result<unknown, string>>,
): Promise<Result<undefined, string>> {
  for (const database of databasePrefixes)
    for (;;) {
      const keys = await keysIn(host, prefixRange(database + prefix), orphanPageRows);
      if (!keys.ok) return keys;
      if (keys.value.length === 0) break;

      const checked = await check?.();
      if (checked?.ok === false) return checked;

      const deleted = await ask(host.bridge, { kind: 'delete', keys: keys.value }, localStoreMsMax);
      if (!deleted.ok) return failure(deleted.error.message);
    }

  return success(undefined);
}

/** Returns one page; none only if the range has no key. */
async function keysIn({ bridge }: Host, range: Range, rowsMax: number): Promise<Result<readonly Key[], string>> {
  const page = { rowsMax, bytesMax: namePageBytesMax, isDown: false, withValues: false };
  const answer = await ask(bridge, { kind: 'range', ...range, ...page }, localStoreMsMax);
  if (!answer.ok) return failure(answer.error.message);

  return success(answer.value.kind === 'rows' ? answer.value.rows.map(({ key }) => key) : []);
}
