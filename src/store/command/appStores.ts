import { contains, intersection, prefixRange, type Range } from '../../foundation/base/index.ts';
import { databaseOfRange, prefixOfDatabase } from './databases.ts';

// DB-3: the stores of applications lie among the keys of users, but a command on all keys leaves them alone.

/** The keys of the stores of all applications in database 0. */
export const appStoresRange: Range = prefixRange('selfman:store:');

export function appStoresIn(database: number): Range {
  return prefixRange(prefixOfDatabase(database) + appStoresRange.from);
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
