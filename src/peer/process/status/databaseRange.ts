import type { Key } from '../../../foundation/base/index.ts';
import { databaseOfKey, isDatabaseBorder, prefixOfDatabase, rangeOfDatabase } from '../../../store/command/index.ts';
import { textOfKey } from '../core/keyText.ts';

/** A range in words, if one of its bounds belongs to a database from 1 on. `show` gets keys without their prefix. */
export function databaseRangeText(from: Key, to: Key | undefined, show = textOfKey): string | undefined {
  if (![from, to ?? ''].some((bound) => databaseOfKey(bound) > 0 || isDatabaseBorder(bound))) return undefined;
  const database = databaseOfKey(from);
  if (database > 0 && isDatabaseBorder(from) && to === rangeOfDatabase(database).to) return `database ${database}`;
  return `${from === '' ? 'lowest' : boundText(from, show)} .. ${to === undefined ? 'highest' : boundText(to, show)}`;
}

function boundText(bound: Key, show: (key: Key) => string): string {
  const database = databaseOfKey(bound);
  if (isDatabaseBorder(bound)) return database === 0 ? 'end of databases' : `start of database ${database}`;
  const key = show(bound.slice(prefixOfDatabase(database).length));
  return database === 0 ? key : `${key} in database ${database}`;
}
