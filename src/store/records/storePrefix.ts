import type { Key } from '../../foundation/base/index.ts';
import { appStoresRange } from '../command/index.ts';

const storesPrefix = appStoresRange.from;

/** The prefix of the keys of all stores of an application. */
export function appStoresPrefixOf(app: string): Key {
  return `${storesPrefix}${app}.`;
}

/** The prefix of all keys of an application's store, which lie among the keys of users. `user`: `APP.SERVICE`. */
export function storePrefixOf(user: string): Key {
  return `${storesPrefix}${user}:`;
}

/** Returns `APP.SERVICE` for a key of an application's store in database 0. */
export function storeOfKey(key: Key): string | undefined {
  return key.startsWith(storesPrefix) ? /^([\w-]+\.[\w-]+):/.exec(key.slice(storesPrefix.length))?.[1] : undefined;
}
