import { rawSet } from './operators.ts';
import { charge, type Site } from './run.ts';
import { Table } from './table.ts';
import { all, type Results, type Value } from './values.ts';

/** Lua stores the list items of a constructor in batches of this size, after the keyed fields among them. */
const batchItems = 50;

/** Builds a table from list items alone. `size` is the least size of its array part. */
export function newList(items: Value[], size: number): Table {
  while (items.length < size) items.push(undefined);
  return new Table(items);
}

/** Builds a table from triples of site, key and value. A list item has no site, and the last can be several values. */
export function newTable(fields: readonly (Site | Results)[], size: number, hashKeys: number): Table {
  const table = new Table([], hashKeys);
  table.reserve(size);

  const pending: Value[] = [];
  let stored = 0;
  for (let at = 0; at <= fields.length; at += 3) {
    if (pending.length >= batchItems || at === fields.length) {
      charge(pending.length);
      table.reserve(stored + pending.length);
      for (const item of pending) table.set(++stored, item);
      if (at === fields.length) break;
      pending.length = 0;
    }
    const site = fields[at] as Site | undefined;
    if (site === undefined) pending.push(...all(fields[at + 2] as Results));
    else rawSet(table, fields[at + 1] as Value, fields[at + 2] as Value, site);
  }

  return table;
}

/** Builds the table `arg` of a vararg function. */
export function argTable(values: readonly Value[]): Table {
  const table = new Table([...values], 1);
  table.set('n', values.length);
  return table;
}
