import { createHash } from 'node:crypto';
import { localPassword, localUser, type PeerKeys } from '../../../foundation/security/index.ts';
import { type IdSigner, UserDirectory } from '../../../redis/gateway/index.ts';
import { type RecordMirror, type RecordValues, systemRecords } from '../../../store/records/index.ts';
import { userRefreshMs } from '../core/limits.ts';
import { type RecordStore, readMirror } from '../core/recordStore.ts';

/** The users that a peer of a system with these keys knows before it has read any record. */
export function makeUserDirectory(keys: PeerKeys, signer: IdSigner): UserDirectory {
  const hash = (password: string): string => createHash('sha256').update(password, 'latin1').digest('hex');
  const rights = { isOn: true, isOpen: false, commands: ['+@all'], keys: ['*'], channels: ['*'] };
  return new UserDirectory(hash, { name: localUser, passwords: [hash(localPassword(keys))], ...rights }, signer);
}

/** Keeps the user directory of this peer in sync with the records. */
export class UserRecords {
  readonly #users: UserDirectory;
  readonly #records: RecordStore;
  readonly #mirror: RecordMirror<RecordValues['users']>;
  readonly #timer: NodeJS.Timeout;
  #isReading = false;

  constructor(users: UserDirectory, records: RecordStore) {
    this.#users = users;
    this.#records = records;
    this.#mirror = records.mirror(systemRecords.users);
    this.#timer = setInterval(() => void this.#read(), userRefreshMs).unref();
    void this.#read();
  }

  /** A password that the directory does not accept may be new. It is `undecided` if the record cannot be read. */
  async check(name: string, password: string): Promise<'accepted' | 'wrong' | 'undecided'> {
    if (this.#users.accepts(name, password)) return 'accepted';

    const found = await this.#records.get(systemRecords.users.at(name));
    if (found.ok) this.#users.learn(name, found.value);
    if (this.#users.accepts(name, password)) return 'accepted';

    return found.ok ? 'wrong' : 'undecided';
  }

  close(): void {
    clearInterval(this.#timer);
  }

  async #read(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    const users = await readMirror(this.#mirror);
    // Without a majority the users stay as they were.
    if (users !== undefined) this.#users.replaceAll([...users.values()]);
    this.#isReading = false;
  }
}
