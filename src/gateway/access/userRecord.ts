import { type Bytes, bytesOfText, type Key, keyOfBytes, textOfBytes, userKeyBytesMax } from '../../base/index.ts';
import type { User } from './user.ts';

const prefix: Key = `${'\xff'.repeat(userKeyBytesMax)}user/`;

/** The reserved key of a user's record. */
export function userKey(name: string): Key {
  return prefix + keyOfBytes(bytesOfText(name));
}

/** A user as its record, in JSON. */
export function bytesOfUser(user: User): Bytes {
  return bytesOfText(JSON.stringify(user));
}

/** The user in a record; undefined if it is none. */
export function userIn(record: Bytes): User | undefined {
  try {
    const user = JSON.parse(textOfBytes(record)) as User;
    const lists = [user.passwords, user.commands, user.keys, user.channels];
    const isWhole = typeof user.name === 'string' && lists.every((list) => Array.isArray(list));
    return isWhole ? user : undefined;
  } catch {
    return undefined;
  }
}
