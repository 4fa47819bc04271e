import {
  type Bytes,
  fullRange,
  type Key,
  levelFor,
  lowerBound,
  Random,
  unreachable,
} from '../../../foundation/base/index.ts';
import type {
  CollectionQuery,
  Combination,
  CommandOf,
  Element,
  PlainAnswer,
  SimpleAnswer,
} from '../../command/index.ts';
import { FieldExpiries } from '../hashes/fieldExpiries.ts';
import { collectionToRead } from '../hashes/unexpiredHash.ts';
import { type Item, noExpiry } from '../item.ts';
import {
  answerBytesMax,
  answerOverheadBytes,
  drawsInVainMax,
  movedAtOnceMax,
  pagedBytesMax,
  pagedElementsMax,
  shuffledMax,
  windowRows,
} from '../limits.ts';
import { elementOfMember } from '../sortedSets/member.ts';
import { combineScores, inOrder } from '../sortedSets/scoreCombination.ts';
import { answerSortedQuery } from '../sortedSets/sortedSetReads.ts';
import type { StateData } from '../stateData.ts';
import { validateCombination } from '../validation.ts';
import { Collection } from './collection.ts';
import { contentRowsOf } from './contentRows.ts';
import { elementsAnswer, tooMuch } from './elementsAnswer.ts';
import { positionsIn, sliceOf } from './listEdits.ts';
import { elementOf, fromPlace, inlined, isNamed, nameOfRow, placeOfRow } from './namedRows.ts';
import { NameMap } from './nameMap.ts';

export type CollectionRead = CommandOf<
  'collectionRead' | 'typeOf' | 'contents' | 'smallContents' | 'combine' | 'combineScores'
>;

export const wrongType: SimpleAnswer & { readonly kind: 'error' } = {
  kind: 'error',
  problem: 'wrongType',
  text: 'the key holds a value of another kind',
};

const tooLargeToMove: SimpleAnswer = {
  kind: 'error',
  problem: 'tooLarge',
  text: `a collection above ${answerBytesMax} bytes cannot go to another cell until all peers are upgraded. Nothing was changed`,
};

export function readCollection(data: StateData, command: CollectionRead): SimpleAnswer {
  switch (command.kind) {
    case 'collectionRead': {
      const collection = collectionToRead(data, command.key, command.of);
      return collection === undefined ? wrongType : answerQuery(data, collection, command.at);
    }
    case 'typeOf':
      return { kind: 'type', type: data.live(command.key)?.kind };
    case 'contents':
      return contentsOf(data, command.key, data.live(command.key));
    case 'smallContents': {
      const item = data.live(command.key);
      const isLarge =
        item?.isPlain === false &&
        (item.weight > movedAtOnceMax.bytes || item.collectionHeader.count > command.countMax);
      return isLarge ? { kind: 'notDone' } : contentsOf(data, command.key, item);
    }
    case 'combine': {
      const refused = validateCombination(data, command);
      if (refused !== undefined) return refused;
      const combined = combine(data, command.keys, command.how);
      return combined === undefined ? wrongType : elementsAnswer(data, [...combined].sort().map(memberOf));
    }
    case 'combineScores': {
      const refused = validateCombination(data, command);
      if (refused !== undefined) return refused;
      const scores = combineScores(data, command);
      return scores === undefined ? wrongType : elementsAnswer(data, inOrder(scores).map(elementOfMember));
    }
    default:
      return unreachable(command);
  }
}

/** The inline rows of the members in a combination of sets. Undefined if a key holds another type. */
export function combine(data: StateData, keys: readonly Key[], how: Combination): Iterable<Key> | undefined {
  const sets: Collection[] = [];
  for (const key of eachOnce(keys, how)) {
    const set = Collection.of(data, key, 'set');
    if (set === undefined) return undefined;
    sets.push(set);
  }

  if (how === 'intersection' && data.level >= levelFor.largeCollections) sets.sort((a, b) => a.count - b.count);

  const sources = how === 'union' ? sets : sets.slice(0, 1);
  const filters = sets.slice(sources.length);
  const rows = new NameMap<true>();
  for (const source of sources) {
    for (const entry of source.rows(fullRange)) {
      const row = inlined(entry).name;
      const passes = (set: Collection): boolean =>
        (set.lookUp(nameOfRow(row)) !== undefined) === (how === 'intersection');
      if (filters.every(passes)) rows.set(row, true);
    }
  }

  return rows.keys();
}

/**
 * Naming a set twice makes no difference, except for the first set of a difference, which may be subtracted from
 * itself.
 */
function eachOnce([first, ...others]: readonly Key[], how: Combination): Iterable<Key> {
  if (first === undefined) return [];
  return how === 'difference' ? [first, ...new Set(others)] : new Set([first, ...others]);
}

/** `count` random rows of a collection, each at most once. */
export function draw(collection: Collection, count: number, random: Random): Key[] {
  if (count >= collection.count) return rowsOf(collection);
  // A log must have the same effect in every version of this program, so the choice for a given seed must never change.
  if (collection.count <= shuffledMax || 2 * count > collection.count) return shuffled(collection, count, random);

  const all = isWalked(collection, count) ? rowsOf(collection) : undefined;
  const drawn = new Set<Key>();
  let inVain = 0;
  while (drawn.size < count && inVain < drawsInVainMax) {
    const row = all === undefined ? drawOne(collection, random) : drawNear(all, random);
    inVain = drawn.has(row) ? inVain + 1 : 0;
    drawn.add(row);
  }

  // Names that were chosen for their checksum are all in one place, and most of them are never close to a random
  // position.
  return drawn.size < count ? shuffled(collection, count, random) : [...drawn];
}

/** `count` random rows, chosen from all rows in memory. */
function shuffled(collection: Collection, count: number, random: Random): Key[] {
  const rows = rowsOf(collection);
  for (let i = 0; i < count; i++) {
    const other = i + random.below(rows.length - i);
    [rows[i], rows[other]] = [rows[other]!, rows[i]!];
  }
  return rows.slice(0, count);
}

/** Whether reading all rows once is cheaper than reading a few for each random choice. */
function isWalked({ count }: Collection, drawn: number): boolean {
  return count <= shuffledMax || drawn * windowRows > count;
}

function rowsOf(collection: Collection): Key[] {
  return [...mapped(collection.rows(fromPlace(0)), ([row]) => row)];
}

/** `count` random rows, which may repeat. */
function* drawAgain(collection: Collection, count: number, random: Random): Iterable<Key> {
  const all = isWalked(collection, count) ? rowsOf(collection) : undefined;
  for (let i = 0; i < count; i++) yield all === undefined ? drawOne(collection, random) : random.pick(all);
}

/** Chooses the same row as `drawOne`, from rows that are already in memory. */
function drawNear(rows: readonly Key[], random: Random): Key {
  const { from } = fromPlace(random.u32());
  return rows[(lowerBound(rows, from) + random.below(windowRows)) % rows.length]!;
}

/** One random row, each with about the same probability. Reads only a few rows. */
function drawOne(collection: Collection, random: Random): Key {
  const near: Key[] = [];
  for (const from of [random.u32(), 0]) {
    if (near.length === windowRows) break;
    for (const [row] of collection.rows(fromPlace(from))) {
      near.push(row);
      if (near.length === windowRows) break;
    }
  }
  return random.pick(near);
}

function answerQuery(data: StateData, collection: Collection, query: CollectionQuery): SimpleAnswer {
  switch (query.kind) {
    case 'size':
      return { kind: 'integer', value: collection.count };
    case 'holds':
      return { kind: 'flags', flags: query.names.map((name) => collection.lookUp(name) !== undefined) };
    case 'values':
      return valuesOf(data, collection, query.names);
    case 'elements':
      return elementsAnswer(data, collection.elements());
    case 'page':
      return page(data, collection, query.from, query.rowsMax);
    case 'slice':
      return sliceOf(data, collection, query);
    case 'positions':
      return positionsIn(data, collection, query);
    case 'random':
      return someOf(data, collection, query);
    case 'selected':
    case 'countIn':
    case 'rank':
      return answerSortedQuery(data, collection, query);
    default:
      return unreachable(query);
  }
}

export function valuesOf(data: StateData, collection: Collection, names: readonly Key[]): SimpleAnswer {
  const answers: PlainAnswer[] = [];
  for (const name of names) {
    const value = collection.lookUp(name);
    if (!data.answerRoom.take(value === undefined ? 0 : value.length + answerOverheadBytes)) return tooMuch(data);
    answers.push(
      value === undefined ? { kind: 'missing' } : { kind: 'value', value, version: 0, expiresAtMs: undefined },
    );
  }
  return { kind: 'many', answers };
}

/** A page ends only between two positions, so that the next one misses nothing. */
function page(data: StateData, collection: Collection, from: number, rowsMax: number): SimpleAnswer {
  const found: Element[] = [];
  const bytesMax = data.level >= levelFor.largeCollections ? pagedBytesMax : Number.POSITIVE_INFINITY;
  let bytes = 0;
  let last = -1;

  for (const entry of collection.rows(fromPlace(from))) {
    const place = placeOfRow(entry[0]);
    bytes += entry[0].length + entry[1].length;
    const isFull = found.length >= Math.min(rowsMax, pagedElementsMax) || (found.length > 0 && bytes > bytesMax);
    if (isFull && place !== last) return elementsAnswer(data, found, place);

    found.push(elementOf(entry));
    last = place;
  }

  return elementsAnswer(data, found);
}

function someOf(
  data: StateData,
  collection: Collection,
  { count, repeats, seed }: CollectionQuery & { kind: 'random' },
): SimpleAnswer {
  const random = new Random(seed);
  if (collection.count === 0) return elementsAnswer(data, []);
  const rows = repeats ? drawAgain(collection, count, random) : draw(collection, count, random);
  return elementsAnswer(data, elementsAt(collection, rows));
}

/** The elements in rows that exist. */
export function elementsAt(collection: Collection, rows: Iterable<Key>): Iterable<Element> {
  return mapped(rows, (row) => elementOf([row, collection.get(row)!]));
}

function contentsOf(data: StateData, key: Key, item: Item | undefined): SimpleAnswer {
  if (item === undefined) return { kind: 'missing' };

  const { version, expiresAtMs, kind, weight } = item;
  if (data.answerRoom.isLarge && weight > answerBytesMax) return tooLargeToMove;
  if (!data.answerRoom.take(weight)) return tooMuch(data);

  const expiry = expiresAtMs === noExpiry ? undefined : expiresAtMs;
  if (kind === 'plain') return { kind: 'value', value: item.value, version, expiresAtMs: expiry };

  return {
    kind: 'contents',
    of: kind,
    rows: wholeRowsOf(data, collectionToRead(data, key, kind)!),
    version,
    expiresAtMs: expiry,
  };
}

function wholeRowsOf(data: StateData, collection: Collection): Element[] {
  if (collection.expiring !== undefined)
    return contentRowsOf('hash', [...new FieldExpiries(data, collection).fields()]);

  // The order index of a sorted set can be rebuilt from its members.
  const stored = collection.rows(fullRange);
  return [...mapped(stored, isNamed(collection.kind) ? inlined : ([name, value]) => ({ name, value }))];
}

export function memberOf(row: Key): Element {
  return { name: nameOfRow(row), value: noBytes };
}

const noBytes: Bytes = new Uint8Array(0);

function* mapped<A, B>(items: Iterable<A>, to: (item: A) => B): Iterable<B> {
  for (const item of items) yield to(item);
}
