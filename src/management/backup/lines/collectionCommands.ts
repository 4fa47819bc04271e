import type { CollectionKind } from '../../../store/command/index.ts';
import { type CollectionRow, isSequence, textOfScore } from './collectionRow.ts';
import { commandBytesGoal, streamPageEntries } from './limits.ts';
import { streamCommands } from './streamRow.ts';

type Words = (string | Buffer)[];
type Elements = CollectionRow['elements'];

/**
 * The commands that write one row of `partsOf`. Those of a list or a stream must run in a transaction, exactly once. The others are
 * idempotent.
 */
export function commandsOf({ key, of, at, elements, expiresAtMs }: CollectionRow): readonly Words[] {
  const commands = isSequence(of)
    ? (of === 'list' ? listCommands : streamCommands)(key, at, elements)
    : [unordered(key, of, elements), ...fieldExpiries(key, elements)];
  // The key may already exist with another expiry.
  commands.push(expiresAtMs === undefined ? ['PERSIST', key] : ['PEXPIREAT', key, String(expiresAtMs)]);
  return commands;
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

function fieldExpiries(key: Buffer, elements: Elements): Words[] {
  return elements.flatMap(({ name, expiresAtMs }) =>
    expiresAtMs === undefined ? [] : [['HPEXPIREAT', key, String(expiresAtMs), 'FIELDS', '1', name]],
  );
}
