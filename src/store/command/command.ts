import {
  bool,
  bytes,
  enclosingRange,
  f64,
  fullRange,
  type Infer,
  key,
  levelFor,
  list,
  oneOf,
  optional,
  type Range,
  record,
  sharedBytes,
  text,
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import { arrangement } from './adminRequest.ts';
import { historyPlace } from './changePosition.ts';
import {
  collectionEdit,
  collectionRead,
  combination,
  combinationIn,
  type Element,
  element,
  removals,
  scoreCombinationIn,
} from './collections/collectionCommand.ts';
import { fieldRows } from './collections/fieldCommand.ts';
import { scoreCombination, selection } from './collections/sortedSetCommand.ts';
import { stagingRows } from './collections/stagingCommand.ts';
import { allKeys, mutation, protocol, query, rangeOfKeys } from './commandRow.ts';
import { belowDatabases, partOfRange } from './databases.ts';
import { expiry, expiryCondition } from './expiry.ts';
import { integer } from './integer.ts';
import { preparation } from './preparation.ts';
import { scriptRows, storedKeyRows } from './scripts/scriptCommand.ts';
import { streamRows } from './streams/streamCommand.ts';
import { keyRange, transactionName } from './transactionName.ts';
import { basicCollectionKind, collectionKind } from './valueKind.ts';

export const condition = union({
  always: variant(0, {}),
  absent: variant(1, {}),
  present: variant(2, {}),
  /** The current version of the key must be this one (compare and set). */
  version: variant(3, { version: f64 }),
});
export type Condition = Infer<typeof condition>;

const lowestCell = { range: () => belowDatabases, split: 'never', level: levelFor.lowestCell } as const;

/**
 * The rows of the commands that are allowed inside a transaction. A row gives the tag, the fields, the use of each field
 * that could hold a key, and optional traits: see `commandRow.ts`.
 */
export const simpleRows = {
  ...storedKeyRows,
  /** Answers `value` or `missing`. */
  get: query(1, { key }, { key: 'read' }),
  /** Answers `many`, each `value` or `missing`. */
  getMany: query(2, { keys: list(key) }, { keys: 'read' }, { split: 'byKey' }),
  /**
   * Answers `rows`: those in [from, to), in ascending or descending order. Without `withValues` the values are empty.
   */
  range: query(
    3,
    {
      from: key,
      to: optional(key),
      rowsMax: varint,
      bytesMax: varint,
      isDown: bool,
      withValues: bool,
    },
    { from: 'read', to: 'end' },
    { split: rangeIn },
  ),
  /** Answers `integer`: how many of the keys exist. A key that is given twice counts twice. */
  exists: query(4, { keys: list(key) }, { keys: 'read' }, { split: 'byKey', isBrief: true }),
  /** Answers `integer`: the length of the value in bytes, 0 if the key does not exist. */
  length: query(5, { key }, { key: 'read' }, { isBrief: true }),
  /**
   * Answers `value`: the part from `first` to `last`. Negative indexes count from the end. Empty if the key does not
   * exist.
   */
  part: query(6, { key, first: f64, last: f64 }, { key: 'read' }),
  /** Answers `lifetime` or `missing`. */
  lifetime: query(7, { key }, { key: 'read' }, { isBrief: true }),
  /** Answers `versions`: 0 for a key that does not exist. */
  versions: query(8, { keys: list(key) }, { keys: 'read' }, { split: 'byKey', isBrief: true }),
  /** Answers `ok`. A transaction that contains it waits until the cell of the key can store long members. */
  awaitLongNames: query(160, { key }, { key: 'read' }, { isBrief: true, level: levelFor.largeCollections }),
  /** The same for a long key. */
  awaitLongKey: query(161, { key }, { key: 'read' }, { isBrief: true, level: levelFor.longKeys }),
  /** Answers `ok`. A transaction that contains it has a conflict once the log of the key's cell has reached the time. */
  checkTime: query(169, { key, beforeMs: f64 }, { key: 'read' }, { isBrief: true, level: levelFor.fieldExpiries }),
  /** Answers `ok`. A transaction that contains it has no effect, and answers the `error`, if a change of the key fails. */
  checkSuccess: query(170, { key }, { key: 'read' }, { isBrief: true, level: levelFor.successChecks }),
  /**
   * Answers `integer`: the number of keys in the cell, including expired ones that are not removed yet. It ignores
   * undecided transactions.
   */
  count: query(9, {}, {}, { range: () => fullRange, split: 'never' }),

  /** Answers `ok` or `notDone`. With `returnPrevious`, answers the old `value` or `missing` in either case. */
  put: mutation(
    20,
    { key, value: sharedBytes, when: condition, expiry, returnPrevious: bool },
    { key: 'write' },
    { isBrief: (put) => !put.returnPrevious },
  ),
  /** Answers `ok` or `notDone`. */
  putMany: mutation(
    21,
    { entries: list(record({ key, value: bytes })), whenAllAbsent: bool },
    { entries: 'write' },
    { split: 'byKey', staysWhole: (put) => put.whenAllAbsent, isBrief: true },
  ),
  /** Answers `integer`: how many of the keys existed. */
  delete: mutation(22, { keys: list(key) }, { keys: 'write' }, { split: 'byKey', isBrief: true, needsNoSpace: true }),
  /** Deletes the key. Answers the old `value` or `missing`. */
  take: mutation(23, { key }, { key: 'write' }, { needsNoSpace: true }),
  /** Answers `integer`: the sum. `error` if the value is not an integer or the sum does not fit. */
  increment: mutation(24, { key, by: integer }, { key: 'write' }, { isBrief: true }),
  /** Answers `integer`: the new length. */
  append: mutation(25, { key, value: bytes }, { key: 'write' }, { isBrief: true }),
  /**
   * Overwrites the value from `offset` on. A shorter value is padded with zero bytes first. Answers `integer`: the new
   * length.
   */
  overwrite: mutation(26, { key, offset: varint, value: bytes }, { key: 'write' }, { isBrief: true }),
  /** Answers `integer`: 1 if the expiry was set (or the key was removed because that time has passed), otherwise 0. */
  setExpiry: mutation(
    27,
    { key, expiry, when: expiryCondition },
    { key: 'write' },
    { isBrief: true, needsNoSpace: true },
  ),
  /** Answers `value` or `missing`, and sets the expiry. */
  getAndExpire: mutation(28, { key, expiry }, { key: 'write' }, { needsNoSpace: true }),
  /** Removes the expiry. Answers `integer`: 1 if there was one, otherwise 0. */
  persist: mutation(29, { key }, { key: 'write' }, { isBrief: true }),
  /** Answers `ok`, `missing` if `key` does not exist, `notDone` if `to` exists and `whenAbsent` is set. */
  rename: mutation(30, { key, to: key, whenAbsent: bool }, { key: 'write', to: 'write' }),
  /** Deletes all keys of the cell. Answers `ok`, or `notDone` if one belongs to an application (DB-3). */
  clear: mutation(31, {}, {}, { range: () => fullRange, footprint: () => allKeys, split: 'never', needsNoSpace: true }),
  /** Like `count` and `clear`, for a cell that holds all keys below the databases. */
  countLowest: query(32, {}, {}, lowestCell),
  clearLowest: mutation(33, {}, {}, { ...lowestCell, footprint: () => allKeys, needsNoSpace: true }),

  /** Answers as described for the read. `error` if the key holds another type. */
  collectionRead: query(60, { key, of: basicCollectionKind, at: collectionRead }, { key: 'read', at: 'data' }),
  /** Answers `type`: the type of the value. */
  typeOf: query(61, { key }, { key: 'read' }),
  /** Answers `contents` with the whole collection, or `missing`. */
  contents: query(62, { key }, { key: 'read' }),
  /**
   * Answers `elements`: the union, intersection or difference of sets. A difference is the first set without the
   * members of the others.
   */
  combine: query(63, { keys: list(key), how: combination }, { keys: 'read' }, { split: combinationIn }),
  /** Answers `elements`: the combination of sets and sorted sets, in order. Members of plain sets have the score 1. */
  combineScores: query(100, scoreCombination, { keys: 'read' }, { split: scoreCombinationIn }),

  /** Answers as described for the edit. `error` if the key holds another type. */
  collectionEdit: mutation(
    70,
    { key, of: basicCollectionKind, does: collectionEdit },
    { key: 'write', does: 'data' },
    { needsNoSpace: (edit) => removals.has(edit.does.kind) },
  ),
  /** Replaces whatever the key holds by a collection. `rows` are those of `contents`. Answers `ok`. */
  replace: mutation(
    71,
    { key, of: collectionKind, rows: list(element), expiresAtMs: optional(f64) },
    { key: 'write', rows: 'data' },
    { level: levelOfContents },
  ),
  /** Stores the combination of sets as a set. Answers `integer`: the number of members. */
  combineInto: mutation(72, { keys: list(key), how: combination, to: key }, { keys: 'read', to: 'write' }),
  /** Moves a member from one set to another. Answers `integer`: 1, or 0 if it was not a member. */
  moveMember: mutation(73, { key, to: key, member: key }, { key: 'write', to: 'write', member: 'data' }),
  /**
   * Copies the value of a key. Answers `integer`: 1, or 0 if there is no value, or if `to` exists and `replaces` is
   * false.
   */
  copy: mutation(74, { key, to: key, replaces: bool }, { key: 'read', to: 'write' }),
  /** Stores the combination as a sorted set. Answers `integer`: the number of members. */
  combineScoresInto: mutation(101, { ...scoreCombination, to: key }, { keys: 'read', to: 'write' }),
  /** Stores a part of a sorted set as a new one. Answers `integer`: the number of members. */
  keepSelected: mutation(102, { key, selection, to: key }, { key: 'read', selection: 'data', to: 'write' }),
  /**
   * Adds a decimal number, given as text, to the value. Answers `value`: the sum. `error` if either is not a number or
   * the sum has too many digits.
   */
  incrementDecimal: mutation(103, { key, by: key }, { key: 'write', by: 'data' }),
  /**
   * Moves an element from one end of a list to one end of another list, or of the same one. Answers `value`, or
   * `missing` if the list is empty.
   */
  moveElement: mutation(104, { key, to: key, fromEnd: bool, toEnd: bool }, { key: 'write', to: 'write' }),
  /**
   * Takes up to `count` elements from one end of the first key that is not empty. Answers `popped`, or `missing` if all
   * are empty.
   */
  popFirst: mutation(
    105,
    { keys: list(key), of: oneOf(['list', 'sortedSet']), count: varint, atEnd: bool },
    { keys: 'write' },
    { needsNoSpace: true },
  ),
  /**
   * Registers a blocked client for a key, for `leaseMs` of log time; 0 ends that. While the key has elements for it,
   * other commands wait. A transaction with this command passes them, and an element that it takes ends the registration.
   * `target` is the list to which the client will move the element. Answers `ok`, or `notDone` if the client was not
   * registered. Needs feature level 3.
   */
  wait: mutation(
    106,
    { key, of: oneOf(['list', 'sortedSet']), waiter: text, leaseMs: f64, target: optional(key) },
    { key: 'read', waiter: 'data', target: 'mention' },
    { needsNoSpace: true },
  ),
  /**
   * Renews the lease of a reservation. Answers `reserved`, with an obstacle if the holder has lost the reservation.
   * Inside a transaction it is also a check: if the reservation is lost, nothing is executed and the answer is
   * `conflict`. Such a transaction may write the keys that its holders have reserved (TX-20).
   */
  renew: mutation(
    91,
    { key, holder: text, isExclusive: bool, leaseMs: f64 },
    { key: 'read', holder: 'data' },
    { needsNoSpace: true },
  ),
  ...streamRows,
  ...fieldRows,
  ...stagingRows,
};

/** A command that is allowed inside a transaction. */
export const simpleCommand = union(simpleRows);
export type SimpleCommand = Infer<typeof simpleCommand>;

/** The checks and commands of a transaction. */
const work = {
  checks: list(record({ key, version: f64 })),
  ranges: list(record({ from: key, to: optional(key), count: varint, newestVersion: f64 })),
  commands: list(simpleCommand),
};

const feed = {
  from: key,
  to: optional(key),
  since: optional(historyPlace),
  rowsMax: varint,
  bytesMax: varint,
  waits: bool,
  locks: bool,
};
const feedUses = { from: 'route', to: 'end' } as const;

function cellOfFeed({ from }: Range): Range | undefined {
  return rangeOfKeys([from]);
}

/** The table of all commands. They are written to logs and sent over the network, so tags are never reused. */
export const commandRows = {
  ...simpleRows,
  ...scriptRows,
  /**
   * What a `script` did at the leader: the versions of the keys that it touched, its writes, and the content of its
   * answer `ran`. If a check fails or there is no `result`, nothing is executed and the script is sent again. `place`
   * counts the scripts of the entry. `stop`: it needs other cells too, or its effects exceed the size of a command.
   * With `withheld` it is executed, but only the leader has the answer, and `result` identifies that.
   */
  scriptEffects: protocol(
    133,
    {
      at: key,
      place: varint,
      checks: work.checks,
      commands: work.commands,
      result: optional(bytes),
      stop: oneOf(['none', 'apart', 'tooLarge', 'withheld']),
    },
    { level: levelFor.scripts },
  ),
  /**
   * Executes all commands atomically if every check holds. Answers `executed` with their answers, otherwise `conflict`.
   * A range check holds if the range has exactly `count` keys and none is newer than `newestVersion`.
   */
  transaction: protocol(40, work, {}),
  /**
   * Opens the session that the operation group names. `openedMs` is log time as the client knows it. If it differs too
   * much, the answer is an `integer` with the current log time, and no session is opened. So a copy of this command
   * that is delayed for longer than a session's lifetime cannot open the session again.
   */
  openSession: mutation(41, { openedMs: f64 }, {}, { needsNoSpace: true }),
  /** Answers `outcome` of an operation. If it has not been executed yet, it never will be. */
  resolve: mutation(42, { session: text, sequence: varint }, { session: 'data' }, { needsNoSpace: true }),
  /** Makes sure that a cell begins at the key, by a split if necessary. Answers `ok`. */
  border: query(43, { at: key }, { at: 'route' }),
  /** Like `count` and `clear`, for the cell with exactly this range. This is how they are sent to many cells. */
  countCell: query(44, { from: key, to: optional(key) }, { from: 'route', to: 'end' }),
  clearCell: mutation(45, { from: key, to: optional(key) }, { from: 'write', to: 'end' }, { needsNoSpace: true }),
  /**
   * The part of a transaction over several cells that concerns this cell. `pieces` are the participants in this cell.
   * Answers `voted`. After a yes, the part is executed completely or not at all, depending on the outcome of the
   * transaction.
   */
  prepare: protocol(
    46,
    { name: transactionName, pieces: list(keyRange), ...work, how: preparation },
    { range: rangeOfPieces, level: ({ how }) => (how.isRun ? levelFor.runs : 0) },
  ),
  /**
   * Answers `integer`: how many of the first keys have certainly not changed since they were read. Then they had these
   * `versions`, and their cell had the version `since`.
   */
  countUnchanged: query(
    53,
    { keys: list(key), versions: list(f64), since: f64 },
    { keys: 'read' },
    { level: levelFor.runs },
  ),
  /** Asks for the vote of the cell on these pieces. If it has not voted yet, it never votes yes. Answers `voted`. */
  inquire: protocol(
    47,
    { name: transactionName, pieces: list(keyRange) },
    { range: rangeOfPieces, needsNoSpace: true },
  ),
  /**
   * Delivers the outcomes of transactions to their parts in this range: the version of a committed one, 0 for an
   * aborted one. Answers `ok`.
   */
  settle: protocol(
    48,
    { within: keyRange, outcomes: list(record({ id: text, version: f64 })) },
    { range: ({ within }) => within, needsNoSpace: true },
  ),
  /**
   * All participants know the outcomes. `isAcknowledged`: the client that waited for the outcome knows it too. Answers
   * `ok`.
   */
  forget: protocol(
    49,
    { within: keyRange, over: list(record({ id: text, isAcknowledged: bool })) },
    { range: ({ within }) => within, needsNoSpace: true },
  ),
  /**
   * Answers `changes`: the changes of the keys [from, to) after a position, limited to the keys in the cell that holds
   * `from`. Without `since` the answer has no changes, only the current position. With `waits` the answer comes when
   * there are changes, or after a timeout. With `locks` it includes reservations for writing. It waits for no lock,
   * because a change is not reported before it is committed.
   */
  changes: query(50, feed, feedUses, { range: cellOfFeed }),
  /** Like `changes`, but the value of each change is its names in keyspace notifications (see `Cause`). */
  events: query(134, feed, feedUses, { range: cellOfFeed, level: levelFor.scripts }),
  /** Makes sure that no cell begins at the key, by merging the one that does with the cell below. Answers `ok`. */
  merge: query(51, { at: key }, { at: 'route' }),
  /**
   * Like `resolve`, but sent to the cell that holds the key, because the cell of the session may have been merged into
   * it.
   */
  resolveAt: mutation(
    52,
    { at: key, session: text, sequence: varint },
    { at: 'route', session: 'data' },
    { needsNoSpace: true },
  ),
  /**
   * An admin request to the leader of the cell that holds the key. Answers `arranged` when it is fulfilled, or
   * `declined`.
   */
  arrange: query(80, { at: key, wish: arrangement }, { at: 'route', wish: 'data' }),
  /**
   * Reserves a key for a holder for `leaseMs` of log time: exclusively, or shared with others that do not write it
   * either. Answers `reserved` at once. A shared reservation can become exclusive if no other holder shares it. It
   * counts as a read, so a key that a transaction is about to write cannot be reserved by others.
   */
  reserve: mutation(
    90,
    {
      key,
      /** Random for each attempt of a transaction, so an attempt does not own the reservations of an earlier one. */
      holder: text,
      label: text,
      /**
       * The log time of the first reservation, taken from an earlier answer. An older holder waits, a younger one gives
       * up.
       */
      sinceMs: optional(f64),
      isExclusive: bool,
      leaseMs: f64,
    },
    { key: 'read', holder: 'data', label: 'data' },
  ),
  /**
   * Releases the holder's reservation of a key, if there is one. Answers `ok`. It waits for an undecided write of the
   * key, so that a watch sees the write first.
   */
  release: mutation(92, { key, holder: text }, { key: 'read', holder: 'data' }, { needsNoSpace: true }),
  /**
   * From now on the cell that holds `at` refuses operations of earlier epochs on the store with this key prefix (TX-33).
   * Answers `arranged`.
   */
  fenceStore: mutation(
    171,
    { at: key, prefix: key, storeEpoch: f64 },
    { at: 'route', prefix: 'data' },
    { needsNoSpace: true, level: levelFor.storeEpochs },
  ),
};

export const command = union(commandRows);
export type Command = Infer<typeof command>;
export type CommandOf<K extends Command['kind']> = Extract<Command, { readonly kind: K }>;
export type Get = CommandOf<'get'>;

function rangeIn<C extends Range>(command: C, span: Range): C | undefined {
  const own = partOfRange(command, span);
  return own === undefined ? undefined : { ...command, ...own };
}

function rangeOfPieces({ pieces }: { readonly pieces: readonly Range[] }): Range | undefined {
  return pieces.length === 0 ? undefined : pieces.reduce(enclosingRange);
}

function levelOfContents({ of, rows }: { readonly of: string; readonly rows: readonly Element[] }): number {
  if (of === 'hash' && rows.some(({ name }) => name === '')) return levelFor.fieldExpiries;
  return of === 'stream' ? levelFor.scripts : 0;
}
