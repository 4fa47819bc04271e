import {
  bool,
  bytes,
  f64,
  type Infer,
  key,
  list,
  oneOf,
  optional,
  record,
  text,
  u32,
  union,
  variant,
  varint,
} from '../base/index.ts';
import { integer } from './integer.ts';
import { sortedSetEdits, sortedSetLooks, sortedSetReads, sortedSetWrites } from './sortedSetCommand.ts';
import { collectionKind } from './valueKind.ts';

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
  ...sortedSetLooks,
  /**
   * Answers `many` with an `integer` each: the positions of a value in a list. `rank` is the first match to return,
   * negative to search from the end. `countMax` limits the number of matches, and `lengthMax` the number of compared
   * elements (0: no limit).
   */
  positions: variant(23, { value: bytes, rank: f64, countMax: optional(varint), lengthMax: varint }),
});
export type Look = Infer<typeof collectionRead>;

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

export const combination = oneOf(['union', 'intersection', 'difference']);
export type Combination = Infer<typeof combination>;

/** Commands that read collections. */
export const collectionReads = {
  /** Answers as described for the read. `error` if the key holds another type. */
  collectionRead: variant(60, { key, of: collectionKind, at: collectionRead }),
  /** Answers `type`: the type of the value. */
  typeOf: variant(61, { key }),
  /** Answers `contents` with the whole collection, or `missing`. */
  contents: variant(62, { key }),
  /**
   * Answers `elements`: the union, intersection or difference of sets. A difference is the first set without the
   * members of the others.
   */
  combine: variant(63, { keys: list(key), how: combination }),
  ...sortedSetReads,
};

/** Commands that change collections. */
export const collectionWrites = {
  /** Answers as described for the edit. `error` if the key holds another type. */
  collectionEdit: variant(70, { key, of: collectionKind, does: collectionEdit }),
  /** Replaces whatever the key holds by a collection. `rows` are those of `contents`, in any order. Answers `ok`. */
  replace: variant(71, { key, of: collectionKind, rows: list(element), expiresAtMs: optional(f64) }),
  /** Stores the combination of sets as a set. Answers `integer`: the number of members. */
  combineInto: variant(72, { keys: list(key), how: combination, to: key }),
  /** Moves a member from one set to another. Answers `integer`: 1, or 0 if it was not a member. */
  moveMember: variant(73, { key, to: key, member: key }),
  /**
   * Copies the value of a key. Answers `integer`: 1, or 0 if there is no value, or if `to` exists and `replaces` is
   * false.
   */
  copy: variant(74, { key, to: key, replaces: bool }),
  ...sortedSetWrites,
};

/** Commands that move or take elements, whose keys may be in several cells, and increments of decimal numbers. */
export const moveWrites = {
  /**
   * Adds a decimal number, given as text, to the value. Answers `value`: the sum. `error` if either is not a number or
   * the sum has too many digits.
   */
  incrementDecimal: variant(103, { key, by: key }),
  /**
   * Moves an element from one end of a list to one end of another list, or of the same one. Answers `value`, or
   * `missing` if the list is empty.
   */
  moveElement: variant(104, { key, to: key, fromEnd: bool, toEnd: bool }),
  /**
   * Takes up to `count` elements from one end of the first key that is not empty. Answers `popped`, or `missing` if all
   * are empty.
   */
  popFirst: variant(105, { keys: list(key), of: oneOf(['list', 'sortedSet']), count: varint, atEnd: bool }),
  /**
   * Registers a blocked client for a key, for `leaseMs` of log time; 0 ends that. While the key has elements for it,
   * other commands wait. A transaction with this command passes them, and an element that it takes ends the registration.
   * `target` is the list to which the client will move the element. Answers `ok`, or `notDone` if the client was not
   * registered. Needs feature level 3.
   */
  wait: variant(106, { key, of: oneOf(['list', 'sortedSet']), waiter: text, leaseMs: f64, target: optional(key) }),
};
