import { call, checkWritable, isLess } from '../runtime/operators.ts';
import { charge, fail, nativeSite } from '../runtime/run.ts';
import type { Table } from '../runtime/table.ts';
import { first, isTrue, none, type Results, toText, typeName, type Value } from '../runtime/values.ts';
import { functionAt, intAt, type Library, tableAt, textAt } from './arguments.ts';
import { TextBuilder } from './textBuilder.ts';

function put(table: Table, at: number, value: Value): void {
  charge(2);
  checkWritable(table, nativeSite);
  table.set(at, value);
}

function insert(...args: Value[]): Results {
  const table = tableAt(args, 0);
  const end = table.length() + 1;
  if (args.length !== 2 && args.length !== 3) fail("wrong number of arguments to 'insert'");

  const position = args.length === 2 ? end : intAt(args, 1);
  for (let at = end; at > position; at--) put(table, at, table.get(at - 1));
  put(table, position, args.at(-1));
  return none;
}

function remove(...args: Value[]): Results {
  const table = tableAt(args, 0);
  const end = table.length();
  const position = intAt(args, 1, end);
  if (position < 1 || position > end) return none;

  const removed = table.get(position);
  for (let at = position; at < end; at++) put(table, at, table.get(at + 1));
  put(table, end, undefined);
  return removed;
}

function concat(...args: Value[]): string {
  const separator = textAt(args, 1, '');
  const table = tableAt(args, 0);
  const from = intAt(args, 2, 1);
  const to = intAt(args, 3, table.length());
  const out = new TextBuilder();

  for (let at = from; at <= to; at++) {
    const value = table.get(at);
    out.add(toText(value) ?? fail(`invalid value (${typeName(value)}) at index ${at} in table for 'concat'`));
    if (at < to && separator !== '') out.add(separator);
  }

  return out.text();
}

/** Quicksort with the same comparisons in the same order as Lua 5.1: the order of equal items depends on them. */
class Sorter {
  private readonly table: Table;
  private readonly comparator: Value;

  constructor(table: Table, comparator: Value) {
    this.table = table;
    this.comparator = comparator;
  }

  sort(from: number, to: number): void {
    for (let low = from, high = to; low < high;) {
      this.order(low, high);
      if (high - low === 1) return;

      const middle = (low + high) >>> 1;
      if (!this.order(low, middle)) this.order(middle, high);
      if (high - low === 2) return;

      const split = this.partition(low, middle, high);
      if (split - low < high - split) {
        this.sort(low, split - 1);
        low = split + 1;
      } else {
        this.sort(split + 1, high);
        high = split - 1;
      }
    }
  }

  private isBefore(a: Value, b: Value): boolean {
    charge(4);
    if (this.comparator === undefined) return isLess(a, b, nativeSite);
    return isTrue(first(call(nativeSite, this.comparator, a, b)));
  }

  private swap(i: number, j: number): void {
    const held = this.table.get(i);
    put(this.table, i, this.table.get(j));
    put(this.table, j, held);
  }

  /** Swaps two items if they are out of order, and returns whether it did. */
  private order(i: number, j: number): boolean {
    const mustSwap = this.isBefore(this.table.get(j), this.table.get(i));
    if (mustSwap) this.swap(i, j);
    return mustSwap;
  }

  private partition(low: number, middle: number, high: number): number {
    const pivot = this.table.get(middle);
    this.swap(middle, high - 1);

    let up = low;
    for (let down = high - 1; ; this.swap(up, down)) {
      while (this.isBefore(this.table.get(++up), pivot)) if (up > high) fail('invalid order function for sorting');
      while (this.isBefore(pivot, this.table.get(--down))) if (down < low) fail('invalid order function for sorting');
      if (down < up) break;
    }

    this.swap(high - 1, up);
    return up;
  }
}

function sort(...args: Value[]): Results {
  const table = tableAt(args, 0);
  new Sorter(table, args[1] === undefined ? undefined : functionAt(args, 1)).sort(1, table.length());
  return none;
}

function maxn(...args: Value[]): number {
  let highest = 0;
  tableAt(args, 0).forEach((key) => {
    if (typeof key === 'number' && key > highest) highest = key;
  });
  return highest;
}

function foreach(...args: Value[]): Results {
  const table = tableAt(args, 0);
  const visit = functionAt(args, 1);
  for (let at = table.seek(0); at >= 0; at = table.seek(at + 1)) {
    const result = first(call(nativeSite, visit, table.keyAt(at), table.valueAt(at)));
    if (result !== undefined) return result;
  }
  return none;
}

function foreachi(...args: Value[]): Results {
  const table = tableAt(args, 0);
  const visit = functionAt(args, 1);
  for (let at = 1, end = table.length(); at <= end; at++) {
    const result = first(call(nativeSite, visit, at, table.get(at)));
    if (result !== undefined) return result;
  }
  return none;
}

export const tableLibrary: Library = {
  concat,
  foreach,
  foreachi,
  getn: (...args) => tableAt(args, 0).length(),
  insert,
  maxn,
  remove,
  setn: (...args) => tableAt(args, 0) && fail("'setn' is obsolete"),
  sort,
};
