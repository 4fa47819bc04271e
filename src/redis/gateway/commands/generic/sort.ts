import { bytesOfKey, compareKeys, type Key, keyOfBytes } from '../../../../foundation/base/index.ts';
import type { CollectionQuery } from '../../../../store/command/index.ts';
import { textBytesMax } from '../../limits.ts';
import type { Plan, ProcedureStore } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { parseScore } from '../collections/scores.ts';
import { executeOrAbort, executeOrRefuse, procedure, Refusal } from '../procedures/procedure.ts';
import { wrongTypeText } from '../render.ts';
import { parseSortOptions, type SortOptions } from './sortOptions.ts';
import { SortPatterns } from './sortPatterns.ts';

type Sortable = 'list' | 'set' | 'sortedSet';

/** Rows are ordered by `score`, then by `text`. A missing text comes first. */
interface Row {
  readonly element: Key;
  readonly score: number;
  readonly text: Key | undefined;
}

/** SORT and SORT_RO. */
export function planSort(request: Request): Plan {
  const key = request.key(1);
  const options = parseSortOptions(request);
  if ('error' in options) return options;

  const { to } = options;
  if (to === undefined) {
    return procedure('read', [key], (store, reply) => {
      const values = resultOf(store, key, options);
      reply.array(values.length);
      for (const value of values) {
        if (value === undefined) reply.nil();
        else reply.bulkKey(value);
      }
    });
  }

  return procedure('write', [key, to], (store, reply) => {
    const values = resultOf(store, key, options).map((value) => bytesOfKey(value ?? ''));
    executeOrRefuse(store, { kind: 'delete', keys: [to] });
    const does = { kind: 'push', values, atEnd: true, whenPresent: false } as const;
    if (values.length > 0) executeOrAbort(store, { kind: 'collectionEdit', key: to, of: 'list', does });
    reply.integer(values.length);
  });
}

function resultOf(store: ProcedureStore, key: Key, options: SortOptions): (Key | undefined)[] {
  const elements = select(store, key, options);
  if (options.gets.length === 0) return elements;
  const patterns = new SortPatterns(store, 'GET');
  const columns = options.gets.map((pattern) => patterns.valuesOf(pattern, elements));
  return elements.flatMap((_, i) => columns.map((column) => column[i]));
}

/** The elements within LIMIT, in order. */
function select(store: ProcedureStore, key: Key, options: SortOptions): Key[] {
  const found = executeOrRefuse(store, { kind: 'typeOf', key });
  const of = found.kind === 'type' ? found.type : undefined;
  if (of === undefined) return [];
  if (of !== 'list' && of !== 'set' && of !== 'sortedSet') throw new Refusal(wrongTypeText);

  const { isSorted, skip, count } = options;
  if (!isSorted && of !== 'set') return inOwnOrder(store, key, of, options);

  const elements = read(store, key, of, of === 'list' ? { kind: 'slice', first: 0, last: -1 } : { kind: 'elements' });
  // A set has no order of its own. Redis sorts it by name where the order matters: for STORE and in scripts.
  const rows = isSorted
    ? rowsOf(store, elements, options)
    : elements.map((element) => ({ element, score: 0, text: element }));
  const sign = options.isDown ? -1 : 1;

  rows.sort((a, b) => {
    store.charge(1);
    return sign * compareRows(a, b);
  });

  return rows.slice(skip, skip + count).map(({ element }) => element);
}

function read(store: ProcedureStore, key: Key, of: Sortable, at: CollectionQuery): Key[] {
  const answer = executeOrRefuse(store, { kind: 'collectionRead', key, of, at });
  if (answer.kind !== 'elements') return [];
  return answer.elements.map(({ name, value }) => (of === 'list' ? keyOfBytes(value) : name));
}

/** Reads only the elements within LIMIT. */
function inOwnOrder(store: ProcedureStore, key: Key, of: Sortable, { isDown, skip, count }: SortOptions): Key[] {
  const size = executeOrRefuse(store, { kind: 'collectionRead', key, of, at: { kind: 'size' } });
  const length = size.kind === 'integer' ? Number(size.value) : 0;
  const end = Math.min(length, skip + count);
  if (skip >= end) return [];

  const [first, last] = isDown ? [length - end, length - 1 - skip] : [skip, end - 1];
  const selection = { span: { kind: 'places', first, last }, isDown: false, skip: 0, countMax: undefined } as const;
  const elements = read(
    store,
    key,
    of,
    of === 'list' ? { kind: 'slice', first, last } : { kind: 'selected', selection },
  );
  return isDown ? elements.reverse() : elements;
}

function rowsOf(store: ProcedureStore, elements: readonly Key[], { by, isAlpha }: SortOptions): Row[] {
  const weights = by === undefined ? elements : new SortPatterns(store, 'BY').valuesOf(by, elements);
  return elements.map((element, i) => {
    const weight = weights[i];
    return isAlpha ? { element, score: 0, text: weight } : { element, score: scoreOfWeight(weight), text: element };
  });
}

function scoreOfWeight(weight: Key | undefined): number {
  if (weight === undefined || weight === '') return 0;
  const score = weight.length > textBytesMax ? undefined : parseScore(weight.replace(/^[ \t-\r]+/, ''));
  if (score === undefined) throw new Refusal("ERR One or more scores can't be converted into double");
  return score;
}

function compareRows(a: Row, b: Row): number {
  if (a.score !== b.score) return a.score < b.score ? -1 : 1;
  if (a.text !== undefined && b.text !== undefined) return compareKeys(a.text, b.text);
  return Number(a.text !== undefined) - Number(b.text !== undefined);
}
