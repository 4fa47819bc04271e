import { contains, intersection, type Key, prefixRange, type Range } from '../../foundation/base/index.ts';

// Redis databases as ranges of keys (docs/internals/redis-databases.md). Database 0 is every key outside the others.

export const databaseCount = 16;

/** Sorts above all text, and is too unusual to begin a key that was stored before databases existed. */
const mark: Key = '\xff\xff\xff\xff\xfeDB\0';

/** The keys of database 0 below the other databases, which include all text, and those above them. */
export const belowDatabases: Range = { from: '', to: mark + String.fromCharCode(1) };
export const aboveDatabases: Range = { from: mark + String.fromCharCode(databaseCount), to: undefined };

export function prefixOfDatabase(database: number): Key {
  return database === 0 ? '' : mark + String.fromCharCode(database);
}

/** The keys of one of the databases from 1 on. */
export function rangeOfDatabase(database: number): Range {
  return prefixRange(prefixOfDatabase(database));
}

export function databaseOfKey(key: Key): number {
  if (key.charCodeAt(0) !== 0xff || !key.startsWith(mark)) return 0;
  const database = key.charCodeAt(mark.length);
  return database < databaseCount ? database : 0;
}

/** The database that a range addresses: 0 unless it lies within another one. */
export function databaseOfRange({ from, to }: Range): number {
  const database = databaseOfKey(from);
  return database > 0 && to !== undefined && to <= rangeOfDatabase(database).to! ? database : 0;
}

export function isBelowDatabases(key: Key): boolean {
  return key < mark;
}

/** Whether a range may contain keys of the databases from 1 on. */
export function reachesDatabases({ to }: Range): boolean {
  return to === undefined || to > mark;
}

/** Whether a database begins or ends at the key. Cells are never merged there (DB-1). */
export function isDatabaseBorder(key: Key): boolean {
  if (key.length !== mark.length + 1 || !key.startsWith(mark)) return false;
  const next = key.charCodeAt(mark.length);
  return next >= 1 && next <= databaseCount;
}

/** The part of a range in the span of a cell. A range of database 0 has none in the cells of other databases (DB-2). */
export function partOfRange(range: Range, span: Range): Range | undefined {
  const part = intersection(range, span);
  return part !== undefined && databaseOfRange(part) === databaseOfRange(range) ? part : undefined;
}

// DB-3: the stores of applications lie among the keys of users, but a command on all keys leaves them alone.

/** The keys of the stores of all applications in database 0. */
export const appStoresRange: Range = prefixRange('selfman:store:');

export function appStoresIn(database: number): Range {
  return prefixRange(prefixOfDatabase(database) + appStoresRange.from);
}

/** Returns the prefix that the store of a key has in database 0. The result means nothing for a key of no store. */
export function storePrefixIn(key: Key): Key {
  const start = prefixOfDatabase(databaseOfKey(key)).length;

  return key.slice(start, key.indexOf(':', start + appStoresRange.from.length) + 1);
}

/** Returns the parts of a range on both sides of the stores. A range among the stores names them, and stays whole. */
export function withoutAppStores(range: Range): readonly Range[] {
  const stores = appStoresIn(databaseOfRange(range));
  if (contains(stores, range.from) && range.to !== undefined && range.to <= stores.to!) return [range];

  const sides: readonly Range[] = [
    { from: '', to: stores.from },
    { from: stores.to!, to: undefined },
  ];
  return sides.flatMap((side) => intersection(range, side) ?? []);
}
