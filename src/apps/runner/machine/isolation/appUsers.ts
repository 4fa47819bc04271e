import { createHash, randomInt } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { publishFileSync } from '../../../../foundation/disk/index.ts';
import { isMarkInUse, readProcFile } from '../processTable.ts';
import { makePrivate, privateFileMode } from './permissions.ts';

/** User and group IDs from `first` on. */
interface IdRange {
  readonly first: number;
  readonly count: number;
}

/** IDs that distributions assign to no user. */
const wideRange: IdRange = { first: 0x7000_0000, count: 0x0f00_0000 };
/** For containers that have only 65,536 IDs: the range of systemd's dynamic users. */
const narrowRange: IdRange = { first: 61_184, count: 4_336 };

/** Whether a user ID may be that of an application. */
export function isAppUid(uid: number): boolean {
  return [wideRange, narrowRange].some(({ first, count }) => uid >= first && uid < first + count);
}

/** Gives each application a user ID of its own, which stays the same across restarts. */
export class AppUsers {
  readonly #folder: string;
  readonly #range: IdRange;

  /** `folder` gets a file for each ID in use, with the name of its application. */
  constructor(folder: string) {
    this.#folder = folder;
    this.#range = ['uid_map', 'gid_map'].every((map) => isMapped(wideRange, map)) ? wideRange : narrowRange;
  }

  /** Returns the user and group ID of an application, from the lower half of the range. Throws if none is left. */
  uidOf(app: string): number {
    const count = this.#range.count / 2;
    const start = this.#offsetOf(app);
    makePrivate(this.#folder);

    for (let i = 0; i < count; i++) {
      const uid = this.#range.first + ((start + i) % count);
      const file = join(this.#folder, String(uid));
      if (!existsSync(file)) publishFileSync(file, app, privateFileMode);
      if (readFileSync(file, 'utf8') === app) return uid;
    }

    throw new Error(`no user ID is left for it: remove ${this.#folder} and restart the peer`);
  }

  /** Returns the ID of an application's jails. It owns no file, so it needs no record, and no room on the disk. */
  jailUidOf(app: string): number {
    return this.#range.first + this.#offsetOf(app);
  }

  /** The same from the upper half of the range. */
  offlineUidOf(app: string): number {
    return this.jailUidOf(app) + this.#range.count / 2;
  }

  /** Other peers on this machine get a different one. */
  #offsetOf(app: string): number {
    const hash = createHash('sha256').update(`${this.#folder} ${app}`).digest().readUInt32BE();

    return hash % (this.#range.count / 2);
  }

  /** Returns a group ID that no process has, from the upper half of the range. */
  newGroup(): number {
    const { first, count } = this.#range;
    for (;;) {
      const id = first + randomInt(count / 2, count);
      if (!isMarkInUse({ kind: 'group', id })) return id;
    }
  }
}

function isMapped({ first, count }: IdRange, map: string): boolean {
  return readProcFile('self', map)
    .split('\n')
    .map((line) => line.trim().split(/\s+/).map(Number))
    .some(([from = 0, , length = 0]) => from <= first && first + count <= from + length);
}
