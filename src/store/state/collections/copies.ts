// Commands that write a whole collection: copy, rename and replace.
import { fullRange, type Key, levelFor } from '../../../foundation/base/index.ts';
import {
  type CollectionKind,
  type CommandOf,
  type Element,
  type Field,
  fieldsOfRows,
  type SimpleAnswer,
} from '../../command/index.ts';
import { FieldExpiries } from '../hashes/fieldExpiries.ts';
import { type Item, noExpiry } from '../item.ts';
import { rehomedBytesMin } from '../limits.ts';
import { scoreIn } from '../sortedSets/member.ts';
import { SortedSet } from '../sortedSets/sortedSet.ts';
import type { StateData } from '../stateData.ts';
import {
  fitsAnyRow,
  validateContents,
  validateHeldBytes,
  validateKey,
  validateNamed,
  validateRows,
} from '../validation.ts';
import { Collection, hasLegacyRows } from './collection.ts';
import { firstOfRows } from './listEdits.ts';
import { isNamed, nameOfRow } from './namedRows.ts';
import { makeRoomForSwap } from './rehoming.ts';

export function copy(data: StateData, { key, to, replaces }: CommandOf<'copy'>): SimpleAnswer {
  const refused = validateKey(to, data.level);
  if (refused !== undefined) return refused;

  const item = data.live(key);
  const isTaken = !replaces && data.live(to) !== undefined;
  if (item === undefined || isTaken || key === to) return { kind: 'integer', value: 0 };

  const tooLong = item.isPlain ? undefined : validateRows(data, key, to);
  if (tooLong !== undefined) return tooLong;

  readForCopy(data, key, item)(to);
  return { kind: 'integer', value: 1 };
}

/** Moves the value of one key to another. */
export function move(data: StateData, key: Key, item: Item, to: Key): void {
  if (item.kind !== 'plain' && canSwapHomes(data, key, item, to)) {
    data.vacate(to);
    data.elements.swapHomes(key, to);
    data.remove(key, item, false);
    return data.putHead(to, undefined, item.kind, item.collectionHeader, item.expiresAtMs);
  }

  // Redis reports the old key first. Older peers do not, and all replicas must have the same change feed.
  const removesFirst = data.level >= levelFor.largeCollections;
  const writeTo = readForCopy(data, key, item);
  if (removesFirst) data.remove(key, item);
  writeTo(to);
  if (!removesFirst) data.remove(key, item);
}

function canSwapHomes(data: StateData, key: Key, item: Item, to: Key): boolean {
  if (data.level < levelFor.largeCollections || !data.elements.canSwapHomes) return false;
  if (item.weight < rehomedBytesMin || hasLegacyRows(item.kind, item.collectionHeader)) return false;

  return fitsAnyRow(key) && fitsAnyRow(to) && makeRoomForSwap(data);
}

/** Reads a value into memory. Returns a function that writes it to a key. */
function readForCopy(data: StateData, key: Key, item: Item): (to: Key) => void {
  const { kind, expiresAtMs } = item;
  if (kind === 'plain') return (to) => data.put(to, data.find(to), item.value, expiresAtMs);

  const head = item.collectionHeader;
  if (data.level >= levelFor.largeCollections && hasLegacyRows(kind, head)) {
    const elements = [...new FieldExpiries(data, Collection.of(data, key, kind)!).fields()];
    return (to) => writeNamed(data, to, kind, elements, expiresAtMs);
  }

  const rows = [...data.elements.entries(key, fullRange)];
  return (to) => {
    data.vacate(to);
    for (const [row, value] of rows) data.elements.set(to, row, value);
    data.putHead(to, undefined, kind, head, expiresAtMs);
  };
}

/** Replaces the value of a key by the result of a combination or selection. Answers its number of elements. */
export function storeResult(data: StateData, to: Key, kind: CollectionKind, result: Iterable<Element>): SimpleAnswer {
  const invalidKey = validateKey(to, data.level);
  if (invalidKey !== undefined) return invalidKey;

  const elements: Element[] = [];
  let bytes = 0;
  for (const element of result) {
    bytes += element.name.length;
    const refused = validateNamed(to, kind, element.name, 0, data.level) ?? validateHeldBytes(data, bytes);
    if (refused !== undefined) return refused;
    elements.push(element);
  }

  writeNamed(data, to, kind, elements);
  return { kind: 'integer', value: elements.length };
}

/** Replaces the value of a key by a set, hash or sorted set. */
function writeNamed(
  data: StateData,
  key: Key,
  kind: CollectionKind,
  elements: readonly Field[],
  expiresAtMs = noExpiry,
): void {
  if (elements.length === 0) return data.remove(key, data.find(key));

  const rows = Collection.replacing(data, key, kind);
  if (kind === 'sortedSet') {
    const sorted = new SortedSet(rows);
    sorted.fill(elements.map(({ name, value }) => ({ name, score: scoreIn(value) })));
    sorted.close();
  } else {
    for (const { name, value } of elements) rows.put(name, value);

    const expiries = new FieldExpiries(data, rows);
    for (const field of elements) if (field.expiresAtMs !== undefined) expiries.set(field.name, field.expiresAtMs);
  }

  rows.close(expiresAtMs);
}

export function replace(data: StateData, { key, of, rows, expiresAtMs }: CommandOf<'replace'>): SimpleAnswer {
  const refused = validateContents(key, of, rows, data.level);
  if (refused !== undefined) return refused;

  if (!isNamed(of)) writeSequence(data, key, of, rows, expiresAtMs);
  else {
    const elements = fieldsOfRows(rows).map((field) => ({ ...field, name: nameOfRow(field.name) }));
    // Older peers report the expiry of a sorted set as a second change.
    const expiresLater = of === 'sortedSet' && data.level < levelFor.largeCollections;
    writeNamed(data, key, of, elements, expiresLater ? noExpiry : expiresAtMs);

    const item = expiresLater ? data.find(key) : undefined;
    if (item !== undefined && expiresAtMs !== undefined) data.expire(key, item, expiresAtMs);
  }

  return { kind: 'ok', version: data.version };
}

/** Replaces the value of a key by the rows of a list or stream. */
function writeSequence(
  data: StateData,
  key: Key,
  kind: CollectionKind,
  rows: readonly Element[],
  expiresAtMs = noExpiry,
): void {
  if (rows.length === 0) return data.remove(key, data.find(key));

  const sequence = Collection.replacing(data, key, kind);
  for (const { name, value } of rows) sequence.set(name, value);
  if (kind === 'list') sequence.first = firstOfRows(rows);
  sequence.close(expiresAtMs);
}
