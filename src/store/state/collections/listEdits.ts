import { type Bytes, bytesEqual, type Key } from '../../../foundation/base/index.ts';
import {
  type CollectionQuery,
  type Edit,
  type Element,
  expiryEntry,
  type PlainAnswer,
  type SimpleAnswer,
  timeOf,
} from '../../command/index.ts';
import { answerOverheadBytes, pointReadsMax } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import type { Collection } from './collection.ts';
import { elementsAnswer, tooMuch } from './elementsAnswer.ts';

type EditKind = 'push' | 'pop' | 'assign' | 'trim' | 'removeValues' | 'insert';
type ListEdit = Edit & { readonly kind: EditKind };
type Only<K extends EditKind> = Edit & { readonly kind: K };

/** Where the first element of a list is stored. There is the same room for growth on both sides. */
export const middle = 2 ** 51;

/** Changes a list. The row keys of its elements are consecutive numbers. */
export function editList(data: StateData, list: Collection, does: ListEdit): SimpleAnswer {
  switch (does.kind) {
    case 'push':
      return { kind: 'integer', value: push(list, does) };
    case 'pop':
      return pop(data, list, does);
    case 'assign':
      return assign(data, list, does);
    case 'trim':
      trim(list, does);
      return { kind: 'ok', version: data.version };
    case 'removeValues':
      return { kind: 'integer', value: removeValues(list, does) };
    case 'insert':
      return { kind: 'integer', value: insert(list, does) };
  }
}

/** The elements between two indexes. Negative indexes count from the end. */
export function sliceOf(
  data: StateData,
  list: Collection,
  { first, last }: CollectionQuery & { kind: 'slice' },
): SimpleAnswer {
  const [from, to] = bounds(list, first, last);
  return elementsAnswer(data, elementsIn(list, from, to + 1));
}

export function positionsIn(
  data: StateData,
  list: Collection,
  query: CollectionQuery & { kind: 'positions' },
): SimpleAnswer {
  const { value, rank, countMax = Number.POSITIVE_INFINITY, lengthMax } = query;
  const isDown = rank < 0;
  const places: PlainAnswer[] = [];
  let walked = 0;
  let met = 0;

  for (const [, one] of rowsIn(list, 0, list.count, isDown)) {
    if (places.length >= countMax || (lengthMax > 0 && walked >= lengthMax)) break;

    const place = isDown ? list.count - 1 - walked : walked;
    walked++;
    if (!bytesEqual(one, value) || ++met < Math.abs(rank)) continue;

    if (!data.answerRoom.take(answerOverheadBytes)) return tooMuch(data);
    places.push({ kind: 'integer', value: place });
  }

  return { kind: 'many', answers: places };
}

/** Where a list with these rows begins. */
export function firstOfRows(rows: readonly Element[]): number {
  return rows.reduce((least, { name }) => Math.min(least, timeOf(name)), Number.MAX_SAFE_INTEGER);
}

function* elementsIn(list: Collection, from: number, to: number, isDown = false): Iterable<Element> {
  for (const [, value] of rowsIn(list, from, to, isDown)) yield { name: '', value };
}

/** The rows from one index (included) to another (excluded). Change nothing during the iteration. */
function* rowsIn(list: Collection, from: number, to: number, isDown = false): Iterable<readonly [Key, Bytes]> {
  if (to - from > pointReadsMax) return yield* list.rows({ from: rowAt(list, from), to: rowAt(list, to) }, isDown);

  for (let i = 0; i < to - from; i++) {
    const row = rowAt(list, isDown ? to - 1 - i : from + i);
    const value = list.get(row);
    if (value !== undefined) yield [row, value];
  }
}

function rowAt(list: Collection, index: number): Key {
  return expiryEntry(list.first + index, '');
}

/** The first and last index of a range. The last is below the first if the range is empty. */
function bounds(list: Collection, first: number, last: number): [number, number] {
  const from = Math.max(0, first < 0 ? list.count + first : first);
  return [from, Math.min(list.count - 1, last < 0 ? list.count + last : last)];
}

function push(list: Collection, { values, atEnd, whenPresent }: Only<'push'>): number {
  if (list.count === 0 && whenPresent) return 0;
  if (list.count === 0) list.first = middle;
  for (const value of values) {
    if (!atEnd) list.first--;
    list.add(rowAt(list, atEnd ? list.count : 0), value);
  }
  return list.count;
}

function pop(data: StateData, list: Collection, { count, atEnd }: Only<'pop'>): SimpleAnswer {
  const most = Math.min(count, list.count);
  const from = atEnd ? list.count - most : 0;
  const answer = elementsAnswer(data, elementsIn(list, from, from + most, atEnd));
  if (answer.kind !== 'elements') return answer;

  cut(list, most, atEnd);
  return answer;
}

/** Removes `count` elements from one end. */
function cut(list: Collection, count: number, atEnd: boolean): void {
  const from = atEnd ? list.count - count : 0;
  list.deleteAll(rowsIn(list, from, from + count, atEnd));
  if (!atEnd) list.first += count;
}

function assign(data: StateData, list: Collection, { index, value }: Only<'assign'>): SimpleAnswer {
  if (list.count === 0) return { kind: 'missing' };
  const at = index < 0 ? list.count + index : index;
  if (at < 0 || at >= list.count) return { kind: 'notDone' };
  list.set(rowAt(list, at), value);
  return { kind: 'ok', version: data.version };
}

function trim(list: Collection, { first, last }: Only<'trim'>): void {
  const { count } = list;
  const [from, to] = bounds(list, first, last);
  if (from > to) return list.tryRemoveAll() ? undefined : cut(list, count, true);

  if (list.tryKeepOnly(to + 1 - from, rowsIn(list, from, to + 1))) list.first += from;
  else {
    cut(list, count - 1 - to, true);
    cut(list, from, false);
  }
}

/** A negative count means from the end, and 0 means all. */
function removeValues(list: Collection, { count, value }: Only<'removeValues'>): number {
  const places = placesOf(list, value, count === 0 ? list.count : Math.abs(count), count < 0);
  if (places.length === 0) return 0;

  const gone = new Set(places);
  const lowest = Math.min(places[0]!, places.at(-1)!);
  const highest = Math.max(places[0]!, places.at(-1)!);
  const movesHead = isHeadShorter(list, highest, list.count - 1 - lowest);
  const step = movesHead ? -1 : 1;

  let to = movesHead ? highest : lowest;
  for (let from = to; from >= 0 && from < list.count; from += step) {
    if (gone.has(from)) continue;
    moveElement(list, from, to);
    to += step;
  }

  cut(list, gone.size, !movesHead);
  return gone.size;
}

/** Whether the elements before a change move, rather than those after it. Older peers always move the latter. */
function isHeadShorter(list: Collection, headCount: number, tailCount: number): boolean {
  return !list.writesLegacyRows && headCount < tailCount;
}

function moveElement(list: Collection, from: number, to: number): void {
  const value = list.get(rowAt(list, from));
  if (value === undefined) list.onMissingRow();
  else put(list, to, value);
}

/** Returns the new length, 0 if there is no list, -1 if no element equals the pivot. */
function insert(list: Collection, { pivot, value, before }: Only<'insert'>): number {
  const [found] = placesOf(list, pivot, 1, false);
  if (found === undefined) return list.count === 0 ? 0 : -1;

  const at = before ? found : found + 1;
  if (isHeadShorter(list, at, list.count - at)) {
    list.first--;
    for (let to = 0; to < at; to++) moveElement(list, to + 1, to);
  } else for (let to = list.count; to > at; to--) moveElement(list, to - 1, to);

  put(list, at, value);
  return list.count;
}

/**
 * The first positions of a value, or the last ones. The list may be larger than memory, so nothing else of it is kept.
 */
function placesOf(list: Collection, value: Bytes, most: number, isDown: boolean): number[] {
  const places: number[] = [];
  let walked = 0;
  for (const [, one] of rowsIn(list, 0, list.count, isDown)) {
    if (bytesEqual(one, value)) places.push(isDown ? list.count - 1 - walked : walked);
    if (places.length === most) break;
    walked++;
  }
  return places;
}

/** Writes a value at an index if it differs from the current one. */
function put(list: Collection, index: number, value: Bytes): void {
  const row = rowAt(list, index);
  const old = list.get(row);
  if (old === undefined || !bytesEqual(old, value)) list.set(row, value);
}
