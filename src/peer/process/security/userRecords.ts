import { createHash } from 'node:crypto';
import { json, type Store } from '../../../client/index.ts';
import { type IdSigner, type User, UserDirectory } from '../../../gateway/index.ts';
import { localPassword, localUser, type PeerKeys } from '../../../security/index.ts';
import { userLookMs } from '../limits.ts';
import { type RecordStore, recordName } from '../records/recordStore.ts';

const prefix = 'user/';

/** The users that a peer of a system with these keys knows before it has read any record. */
export function makeUserDirectory(keys: PeerKeys, signer: IdSigner): UserDirectory {
  const hash = (password: string): string => createHash('sha256').update(password, 'latin1').digest('hex');
  const rights = { isOn: true, isOpen: false, commands: ['+@all'], keys: ['*'], channels: ['*'] };
  return new UserDirectory(hash, { name: localUser, passwords: [hash(localPassword(keys))], ...rights }, signer);
}

/** Keeps the directory of this peer as the records of the system are. */
export class UserRecords {
  readonly #users: UserDirectory;
  readonly #records: Store<string, User>;
  readonly #timer: NodeJS.Timeout;
  #isReading = false;

  constructor(users: UserDirectory, records: RecordStore) {
    this.#users = users;
    this.#records = records.as(recordName, json<User>());
    this.#timer = setInterval(() => void this.#read(), userLookMs).unref();
    void this.#read();
  }

  /** Whether the record of a user accepts a password that the directory does not. */
  async accepts(name: string, password: string): Promise<boolean> {
    if (this.#users.accepts(name, password)) return true;
    const found = await this.#records.get(prefix + name);
    if (found.ok) this.#users.learn(name, found.value?.value);
    return this.#users.accepts(name, password);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  async #read(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    const users: User[] = [];
    let isWhole = true;
    for await (const row of this.#records.scan({ prefix })) {
      if (row.ok) users.push(row.value.value);
      else isWhole = false;
    }
    // Without a majority the users stay as they were.
    if (isWhole) this.#users.replaceAll(users);
    this.#isReading = false;
  }
}
