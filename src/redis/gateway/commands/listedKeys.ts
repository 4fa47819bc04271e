import { type Key, keyAfter } from '../../../foundation/base/index.ts';
import { appStoresRange } from '../../../store/command/index.ts';
import { usableKeys } from '../access/accessCheck.ts';
import type { UserDirectory } from '../access/userDirectory.ts';
import type { Client } from '../client.ts';

/**
 * The keys that a listing may show to a client. DB-3: programs delete what they list, so the stores of applications are
 * shown only for a pattern that names them.
 */
export class ListedKeys {
  readonly #mayUse: (key: Key) => boolean;
  readonly #hidesAppStores: boolean;

  /** `prefix`: the literal beginning of the pattern. */
  constructor(client: Client, users: UserDirectory | undefined, prefix: Key) {
    this.#mayUse = usableKeys(client, users);
    this.#hidesAppStores = client.space === '' && !prefix.startsWith(appStoresRange.from);
  }

  has(key: Key): boolean {
    return !this.#isHidden(key) && this.#mayUse(key);
  }

  /** Returns the key at which the next page begins. */
  after(last: Key): Key {
    return this.#isHidden(last) ? appStoresRange.to! : keyAfter(last);
  }

  #isHidden(key: Key): boolean {
    return this.#hidesAppStores && key.startsWith(appStoresRange.from);
  }
}
