import {
  bool,
  bytes,
  contains,
  f64,
  type Infer,
  type Key,
  key,
  list,
  oneOf,
  optional,
  type Range,
  record,
  u32,
  union,
  variant,
  varint,
} from '../../../foundation/base/index.ts';
import { integer } from '../integer.ts';
import { sortedSetEdits, sortedSetQueries } from './sortedSetCommand.ts';

/**
 * An element of a collection as clients see it: a member of a set (with an empty value), a member of a sorted set (its
 * value is the score), a field of a hash, or an element of a list (without a name).
 */
export const element = record({ name: key, value: bytes });
export type Element = Infer<typeof element>;

/** Reads of a collection. A collection that does not exist is read as an empty one. */
export const collectionRead = union({
  /** Answers `integer`: the number of elements. */
  size: variant(1, {}),
  /** Answers `flags`: which of the names exist. */
  holds: variant(2, { names: list(key) }),
  /** Answers `many`: the value of each name, or `missing`. */
  values: variant(3, { names: list(key) }),
  /** Answers `elements`: all elements. */
  elements: variant(4, {}),
  /**
   * Answers `elements`: about `rowsMax` elements. `from` is 0 for the first page, then the `next` of the previous
   * answer. Elements that exist during the whole iteration are always returned.
   */
  page: variant(5, { from: u32, rowsMax: varint }),
  /** Answers `elements`: `count` random elements, each at most once unless `repeats` is set. */
  random: variant(6, { count: varint, repeats: bool, seed: u32 }),
  /** Answers `elements`: the elements of a list between two indexes. Negative indexes count from the end. */
  slice: variant(7, { first: f64, last: f64 }),
  ...sortedSetQueries,
  /**
   * Answers `many` with an `integer` each: the positions of a value in a list. `rank` is the first match to return,
   * negative to search from the end. `countMax` limits the number of matches, and `lengthMax` the number of compared
   * elements (0: no limit).
   */
  positions: variant(23, { value: bytes, rank: f64, countMax: optional(varint), lengthMax: varint }),
});
export type CollectionQuery = Infer<typeof collectionRead>;

/** Changes of a collection. A collection without elements does not exist. */
export const collectionEdit = union({
  /** Answers `integer`: how many elements are new. With `whenAbsent` existing ones are not changed. */
  add: variant(1, { elements: list(element), whenAbsent: bool }),
  /** Answers `integer`: how many elements existed. */
  remove: variant(2, { names: list(key) }),
  /** Removes `count` random elements. Answers `elements`: the removed ones. */
  takeRandom: variant(3, { count: varint, seed: u32 }),
  /** Answers `integer`: the sum. `error` if the value is not an integer or the sum does not fit. */
  increment: variant(4, { name: key, by: integer }),
  /** Adds values one after the other at one end of a list. Answers `integer`: its new length. */
  push: variant(10, { values: list(bytes), atEnd: bool, whenPresent: bool }),
  /**
   * Removes up to `count` elements from one end of a list or a sorted set. Answers `elements`: the removed ones,
   * starting from that end.
   */
  pop: variant(11, { count: varint, atEnd: bool }),
  /** Overwrites an element. Answers `ok`, `missing` if there is no list, `notDone` if the index is out of range. */
  assign: variant(12, { index: f64, value: bytes }),
  /** Removes the elements outside of a range of a list. Answers `ok`. */
  trim: variant(13, { first: f64, last: f64 }),
  /**
   * Removes elements with this value: `count` from the beginning, from the end if negative, or all if 0. Answers
   * `integer`: how many.
   */
  removeValues: variant(14, { count: f64, value: bytes }),
  /**
   * Inserts a value before or after the first element that equals `pivot`. Answers `integer`: the new length, 0 if
   * there is no list, -1 if there is no such element.
   */
  insert: variant(15, { pivot: bytes, value: bytes, before: bool }),
  ...sortedSetEdits,
  /** Like the command with this name, but for a field of a hash. */
  incrementDecimal: variant(22, { name: key, by: key }),
});
export type Edit = Infer<typeof collectionEdit>;

export const removals: ReadonlySet<Edit['kind']> = new Set([
  'remove',
  'removeIn',
  'removeValues',
  'takeRandom',
  'pop',
  'trim',
]);

export const combination = oneOf(['union', 'intersection', 'difference']);
export type Combination = Infer<typeof combination>;

/** The fields that all combinations of sets have. */
interface Combined {
  readonly keys: readonly Key[];
  readonly how: Combination;
}

/** The part of a combination that concerns the sets in a span. Each cell unites the sets that a difference subtracts. */
export function combinationIn<C extends Combined>(command: C, span: Range): C | undefined {
  const keys = command.keys.filter((key) => contains(span, key));
  if (keys.length === 0) return undefined;
  const isSubtracted = command.how === 'difference' && !contains(span, command.keys[0]!);
  return { ...command, keys, how: isSubtracted ? 'union' : command.how };
}

/** Like `combinationIn`, for a combination with a weight for each key. */
export function scoreCombinationIn<C extends Combined & { readonly weights: readonly number[] }>(
  command: C,
  span: Range,
): C | undefined {
  const part = combinationIn(command, span);
  const weights = command.keys.flatMap((key, i) => (contains(span, key) ? [command.weights[i] ?? 1] : []));
  return part && { ...part, weights };
}
