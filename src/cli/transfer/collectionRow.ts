import type { Buffer } from 'node:buffer';
import { type CollectionKind, scoreOf } from '../../command/index.ts';
import { Exit } from '../exit.ts';
import { commandBytesGoal, streamPageEntries } from '../limits.ts';
import { streamCommands } from './streams/streamRow.ts';

/**
 * Some elements of a collection. `name` is a member or a field, `value` is the value of a field or of a list element,
 * or an encoded score. The elements of a stream are its rows.
 */
export interface CollectionRow {
  readonly key: Buffer;
  readonly of: CollectionKind;
  /** Number of elements of the collection before these. */
  readonly at: number;
  readonly elements: readonly { readonly name: Buffer; readonly value: Buffer }[];
  readonly expiresAtMs: number | undefined;
}

type Words = (string | Buffer)[];
type Elements = CollectionRow['elements'];

/**
 * The commands that write one row of `partsOf`. Those of a list or a stream must run in a transaction, exactly once. The others are
 * idempotent.
 */
export function commandsOf({ key, of, at, elements, expiresAtMs }: CollectionRow): readonly Words[] {
  const commands = isSequence(of)
    ? (of === 'list' ? listCommands : streamCommands)(key, at, elements)
    : [unordered(key, of, elements)];
  // The key may already exist with another expiry.
  commands.push(expiresAtMs === undefined ? ['PERSIST', key] : ['PEXPIREAT', key, String(expiresAtMs)]);
  return commands;
}

/** Whether the rows of such a collection must be written in their order. */
export function isSequence(of: CollectionKind): boolean {
  return of === 'list' || of === 'stream';
}

/** Divides a row into rows that fit into one command each. */
export function partsOf(row: CollectionRow): readonly CollectionRow[] {
  const parts: Elements[number][][] = [[]];
  let bytes = 0;
  for (const element of row.elements) {
    const size = element.name.length + element.value.length;
    const isFull = row.of === 'stream' && parts.at(-1)!.length === streamPageEntries;
    if (isFull || (bytes > 0 && bytes + size > commandBytesGoal)) {
      parts.push([]);
      bytes = 0;
    }

    bytes += size;
    parts.at(-1)!.push(element);
  }

  let { at } = row;
  return parts.map((elements) => {
    const part = { ...row, at, elements };
    at += elements.length;
    return part;
  });
}

/** Removes the elements of the list from `at` on first, so that they are not duplicated. */
function listCommands(key: Buffer, at: number, elements: Elements): Words[] {
  const cut: Words = at === 0 ? ['DEL', key] : ['LTRIM', key, '0', String(at - 1)];
  return [cut, ['RPUSH', key, ...elements.map(({ value }) => value)]];
}

function unordered(key: Buffer, of: CollectionKind, elements: Elements): Words {
  const names = elements.map(({ name }) => name);
  const fields = elements.flatMap(({ name, value }) => [name, value]);
  if (of === 'set') return ['SADD', key, ...names];
  if (of === 'hash') return ['HSET', key, ...fields];
  return ['ZADD', key, ...elements.flatMap(({ name, value }) => [textOfScore(value), name])];
}

/** The encoded score of a member as Redis reads it. */
export function textOfScore(value: Buffer): string {
  const score = scoreOf(value);
  if (score === undefined) throw new Exit(1, 'a member of a sorted set has no score');
  return Number.isFinite(score) ? String(score) : score > 0 ? 'inf' : '-inf';
}

interface Sized {
  readonly length: number;
}

/** The bytes of keys, names and values. */
export function bytesOfElements({
  key,
  elements,
}: {
  readonly key: Sized;
  readonly elements: readonly { readonly name: Sized; readonly value: Sized }[];
}): number {
  return elements.reduce((sum, { name, value }) => sum + name.length + value.length, key.length);
}
