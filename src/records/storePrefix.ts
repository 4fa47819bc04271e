import type { Key } from '../base/index.ts';

/** The prefix of all keys of an application's store, which lie among the keys of users. `user`: `APP.SERVICE`. */
export function storePrefixOf(user: string): Key {
  return `selfman:store:${user}:`;
}
