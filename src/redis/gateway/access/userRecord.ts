import type { Bytes, Key } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { User } from './user.ts';

const { users } = systemRecords;

export function userKey(name: string): Key {
  return users.at(name).key;
}

export function bytesOfUser(user: User): Bytes {
  return users.codec.encode(user);
}

/** Returns the user in a record; undefined if the record is invalid. */
export function userIn(record: Bytes): User | undefined {
  try {
    const user = users.codec.decode(record);
    const lists = [user.passwords, user.commands, user.keys, user.channels];
    const isValid = typeof user.name === 'string' && lists.every((list) => Array.isArray(list));
    return isValid ? user : undefined;
  } catch {
    return undefined;
  }
}
