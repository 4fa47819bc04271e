import { createHash } from 'node:crypto';
import type { RootDatabase } from 'lmdb';
import { type Bytes, type Key, prefixRange, type Range } from '../../base/index.ts';
import { keyPartBytes } from './limits.ts';

// The engine takes keys of under 2 KB, so rows form a tree over the parts of their keys. The root has all rows with one
// part. Rows that go on after a part are in a child node, and a link at their place in the order leads there.

export type Database = RootDatabase<Bytes, string>;
export type Transaction = ReturnType<Database['useReadTransaction']>;

/** The keys of the engine for one node begin with its prefix. */
export const rootPrefix = '\x01';
const childMark = '\x02';
/** Follows the part in the key of a link, which so comes right after the row that ends there. */
const linkEnd = '\0';
const linkValue = Buffer.alloc(0);

interface Link {
  readonly key: string;
  /** The prefix of the node to which it leads. */
  readonly child: string;
}

/** A row as the engine has it. */
export interface SealedRow {
  readonly key: Key;
  readonly sealed: Buffer;
}

export interface Walk {
  readonly database: Database;
  readonly transaction: Transaction;
  readonly isDown: boolean;
  /** Without values only the keys of the rows are valid. */
  readonly hasValues: boolean;
}

export function engineKeyOf(key: Key): string {
  return pathOf(key).leaf;
}

/** Needs a write transaction, like `removeRow`. */
export function putRow(database: Database, key: Key, sealed: Buffer): void {
  const { links, leaf } = pathOf(key);
  database.putSync(leaf, sealed);
  for (const link of links) database.putSync(link.key, linkValue);
}

export function removeRow(database: Database, key: Key): void {
  const { links, leaf } = pathOf(key);
  database.remove(leaf);

  for (const link of links.reverse()) {
    const [other] = database.getKeys({ start: link.child, end: endOf(link.child), limit: 1 });
    if (other !== undefined) return;

    database.remove(link.key);
  }
}

/** Returns the rows of a range in the order of their keys. `before`: the parts that lead to the node. */
export function* rowsIn(walk: Walk, { from, to }: Range, node = rootPrefix, before: Key = ''): Generator<SealedRow> {
  if (to !== undefined && to <= from) return;

  const start = node + (from.length > keyPartBytes ? from.slice(0, keyPartBytes) + linkEnd : from);
  const last = to !== undefined && to.length > keyPartBytes ? `${to.slice(0, keyPartBytes)}${linkEnd}\0` : to;

  for (const { key, value } of entriesIn(walk, start, last === undefined ? endOf(node) : node + last)) {
    const part = key.slice(node.length, node.length + keyPartBytes);
    const isLink = key.length > node.length + keyPartBytes;
    const rest = (bound: Key | undefined) => (bound?.startsWith(part) ? bound.slice(keyPartBytes) : undefined);

    if (isLink) yield* rowsIn(walk, { from: rest(from) ?? '', to: rest(to) }, childOf(node, part), before + part);
    else yield { key: before + part, sealed: value as Buffer };
  }
}

function entriesIn(walk: Walk, start: string, end: string): Iterable<{ key: string; value: Bytes }> {
  const { database, transaction, isDown } = walk;
  const options = {
    start: isDown ? end : start,
    end: isDown ? start : end,
    reverse: isDown,
    exclusiveStart: isDown,
    inclusiveEnd: isDown,
    transaction,
  };

  return walk.hasValues
    ? database.getRange(options)
    : database.getKeys(options).map((key) => ({ key, value: linkValue }));
}

function pathOf(key: Key): { readonly links: Link[]; readonly leaf: string } {
  const links: Link[] = [];
  let node = rootPrefix;
  let at = 0;

  for (; key.length - at > keyPartBytes; at += keyPartBytes) {
    const part = key.slice(at, at + keyPartBytes);
    const child = childOf(node, part);
    links.push({ key: node + part + linkEnd, child });
    node = child;
  }

  return { links, leaf: node + key.slice(at) };
}

function childOf(node: string, part: Key): string {
  return childMark + createHash('sha256').update(node, 'latin1').update(part, 'latin1').digest('binary');
}

function endOf(node: string): string {
  return prefixRange(node).to!;
}
