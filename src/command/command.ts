import {
  bool,
  bytes,
  enclosingRange,
  f64,
  fullRange,
  type Infer,
  type Key,
  key,
  keyAfter,
  list,
  MalformedError,
  oneOf,
  optional,
  type Range,
  record,
  type Schema,
  text,
  union,
  variant,
  varint,
} from '../base/index.ts';
import { arrangement } from './adminRequest.ts';
import { historyPlace } from './changePosition.ts';
import { collectionReads, collectionWrites, moveWrites } from './collectionCommand.ts';
import { integer } from './integer.ts';
import { reservationChecks, reservationCommands } from './reservationCommand.ts';
import { keyRange, transactionName } from './transactionName.ts';

/** When a key expires. Relative times count from the log time at which the command is applied. */
export const expiry = union({
  never: variant(0, {}),
  /** Keeps the previous expiry. */
  keep: variant(1, {}),
  /** Milliseconds since 1970. A time at or before log time expires the key at once. */
  at: variant(2, { atMs: f64 }),
  after: variant(3, { afterMs: f64 }),
});
export type Expiry = Infer<typeof expiry>;

/** The condition for a put. */
export const condition = union({
  always: variant(0, {}),
  absent: variant(1, {}),
  present: variant(2, {}),
  /** The current version of the key must be this one (compare and set). */
  version: variant(3, { version: f64 }),
});
export type Condition = Infer<typeof condition>;

/** The condition on the old expiry for setting a new one. No expiry counts as infinitely late. */
export const expiryCondition = oneOf(['always', 'absent', 'present', 'later', 'earlier', 'earlierIfPresent']);
export type ExpiryCondition = Infer<typeof expiryCondition>;

const simpleVariants = {
  /** Answers `value` or `missing`. */
  get: variant(1, { key }),
  /** Answers `many`, each `value` or `missing`. */
  getMany: variant(2, { keys: list(key) }),
  /**
   * Answers `rows`: those in [from, to), in ascending or descending order. Without `withValues` the values are empty.
   */
  range: variant(3, {
    from: key,
    to: optional(key),
    rowsMax: varint,
    bytesMax: varint,
    isDown: bool,
    withValues: bool,
  }),
  /** Answers `integer`: how many of the keys exist. A key that is given twice counts twice. */
  exists: variant(4, { keys: list(key) }),
  /** Answers `integer`: the length of the value in bytes, 0 if the key does not exist. */
  length: variant(5, { key }),
  /**
   * Answers `value`: the part from `first` to `last`. Negative indexes count from the end. Empty if the key does not
   * exist.
   */
  part: variant(6, { key, first: f64, last: f64 }),
  /** Answers `lifetime` or `missing`. */
  lifetime: variant(7, { key }),
  /** Answers `versions`: 0 for a key that does not exist. */
  versions: variant(8, { keys: list(key) }),
  /** Answers `integer`: the number of keys in the cell, including expired ones that are not removed yet. */
  count: variant(9, {}),

  /** Answers `ok` or `notDone`. With `returnPrevious`, answers the old `value` or `missing` in either case. */
  put: variant(20, { key, value: bytes, when: condition, expiry, returnPrevious: bool }),
  /** Answers `ok` or `notDone`. */
  putMany: variant(21, { entries: list(record({ key, value: bytes })), whenAllAbsent: bool }),
  /** Answers `integer`: how many of the keys existed. */
  delete: variant(22, { keys: list(key) }),
  /** Deletes the key. Answers the old `value` or `missing`. */
  take: variant(23, { key }),
  /** Answers `integer`: the sum. `error` if the value is not an integer or the sum does not fit. */
  increment: variant(24, { key, by: integer }),
  /** Answers `integer`: the new length. */
  append: variant(25, { key, value: bytes }),
  /**
   * Overwrites the value from `offset` on. A shorter value is padded with zero bytes first. Answers `integer`: the new
   * length.
   */
  overwrite: variant(26, { key, offset: varint, value: bytes }),
  /** Answers `integer`: 1 if the expiry was set (or the key was removed because that time has passed), otherwise 0. */
  setExpiry: variant(27, { key, expiry, when: expiryCondition }),
  /** Answers `value` or `missing`, and sets the expiry. */
  getAndExpire: variant(28, { key, expiry }),
  /** Removes the expiry. Answers `integer`: 1 if there was one, otherwise 0. */
  persist: variant(29, { key }),
  /** Answers `ok`, `missing` if `key` does not exist, `notDone` if `to` exists and `whenAbsent` is set. */
  rename: variant(30, { key, to: key, whenAbsent: bool }),
  /** Deletes all keys of the cell. Answers `ok`. */
  clear: variant(31, {}),
  ...collectionReads,
  ...collectionWrites,
  ...moveWrites,
  ...reservationChecks,
};

/** A command that is allowed inside a transaction. */
export const simpleCommand = union(simpleVariants);
export type SimpleCommand = Infer<typeof simpleCommand>;

/** The checks and commands of a transaction. */
const work = {
  checks: list(record({ key, version: f64 })),
  ranges: list(record({ from: key, to: optional(key), count: varint, newestVersion: f64 })),
  commands: list(simpleCommand),
};

/** How a cell votes on its part of a transaction over several cells. */
export interface Preparation {
  /** The vote waits while another transaction holds a lock. Otherwise the vote is `busy`. */
  readonly waits: boolean;
  /**
   * For transactions that are committed together and write the same keys one after the other: the number of commands of
   * each. The n-th one writes versions that are higher by n. Empty for a single transaction. Needs feature level 1.
   */
  readonly steps: readonly number[];
}

const hasWaits = 1;
const hasSteps = 2;
const stepCounts = list(varint);

/** One byte, as before steps were introduced, followed by the steps if there are any. */
const preparation: Schema<Preparation> = {
  write: (writer, { waits, steps }) => {
    writer.u8((waits ? hasWaits : 0) + (steps.length > 0 ? hasSteps : 0));
    if (steps.length > 0) stepCounts.write(writer, steps);
  },
  read: (reader) => {
    const has = reader.u8();
    if (has > hasWaits + hasSteps) throw new MalformedError(`a preparation begins with ${has}`);
    return { waits: (has & hasWaits) !== 0, steps: (has & hasSteps) === 0 ? [] : stepCounts.read(reader) };
  },
};

/** A command to the store. It is written to logs and sent over the network, so tags are never reused. */
export const command = union({
  ...simpleVariants,
  /**
   * Executes all commands atomically if every check holds. Answers `executed` with their answers, otherwise `conflict`.
   * A range check holds if the range has exactly `count` keys and none is newer than `newestVersion`.
   */
  transaction: variant(40, work),
  /**
   * Opens the session that the operation group names. `openedMs` is log time as the client knows it. If it differs too
   * much, the answer is an `integer` with the current log time, and no session is opened. So a copy of this command
   * that is delayed longer than a session lives cannot open the session again.
   */
  openSession: variant(41, { openedMs: f64 }),
  /** Answers `outcome` of an operation. If it has not been executed yet, it never will be. */
  resolve: variant(42, { session: text, sequence: varint }),
  /** Makes sure that a cell begins at the key, by a split if necessary. Answers `ok`. */
  border: variant(43, { at: key }),
  /** Like `count` and `clear`, for the cell with exactly this range. This is how they are sent to many cells. */
  countCell: variant(44, { from: key, to: optional(key) }),
  clearCell: variant(45, { from: key, to: optional(key) }),
  /**
   * The part of a transaction over several cells that concerns this cell. `pieces` are the participants in this cell.
   * Answers `voted`. After a yes, the part is executed completely or not at all, depending on the outcome of the
   * transaction.
   */
  prepare: variant(46, { name: transactionName, pieces: list(keyRange), ...work, how: preparation }),
  /** Asks for the vote of the cell on these pieces. If it has not voted yet, it never votes yes. Answers `voted`. */
  inquire: variant(47, { name: transactionName, pieces: list(keyRange) }),
  /**
   * Delivers the outcomes of transactions to their parts in this range: the version of a committed one, 0 for an
   * aborted one. Answers `ok`.
   */
  settle: variant(48, { within: keyRange, outcomes: list(record({ id: text, version: f64 })) }),
  /**
   * All participants know the outcomes. `isAcknowledged`: the client that waited for the outcome knows it too. Answers
   * `ok`.
   */
  forget: variant(49, { within: keyRange, over: list(record({ id: text, isAcknowledged: bool })) }),
  /**
   * Answers `changes`: the changes of the keys [from, to) after a position, limited to the keys in the cell that holds
   * `from`. Without `since` the answer has no changes, only the current position. With `waits` the answer comes when
   * there are changes, or after a timeout. With `locks` it includes reservations for writing.
   */
  changes: variant(50, {
    from: key,
    to: optional(key),
    since: optional(historyPlace),
    rowsMax: varint,
    bytesMax: varint,
    waits: bool,
    locks: bool,
  }),
  /** Makes sure that no cell begins at the key, by merging the one that does with the cell below. Answers `ok`. */
  merge: variant(51, { at: key }),
  /**
   * Like `resolve`, but sent to the cell that holds the key, because the cell of the session may have been merged into
   * it.
   */
  resolveAt: variant(52, { at: key, session: text, sequence: varint }),
  /**
   * An admin request to the leader of the cell that holds the key. Answers `arranged` when it is fulfilled, or
   * `declined`.
   */
  arrange: variant(80, { at: key, wish: arrangement }),
  ...reservationCommands,
});
export type Command = Infer<typeof command>;
export type Get = Command & { readonly kind: 'get' };

/** True for commands that change no key. They need no session. */
export function isRead(command: Command): boolean {
  switch (command.kind) {
    case 'get':
    case 'getMany':
    case 'range':
    case 'exists':
    case 'length':
    case 'part':
    case 'lifetime':
    case 'versions':
    case 'count':
    case 'countCell':
    case 'border':
    case 'merge':
    case 'arrange':
    case 'changes':
    case 'collectionRead':
    case 'typeOf':
    case 'contents':
    case 'combine':
    case 'combineScores':
      return true;
    case 'transaction':
      return command.commands.every(isRead);
    default:
      return false;
  }
}

/** Commands about the cell that holds a key, whether the key exists or not. */
function isOfBorder(command: Command): command is Extract<Command, { readonly at: Key }> {
  return (
    command.kind === 'border' || command.kind === 'merge' || command.kind === 'arrange' || command.kind === 'resolveAt'
  );
}

/**
 * The smallest range that contains all keys of a command. It decides where the command is sent. Undefined for a command
 * without keys, which is sent to the cell of its session.
 */
export function rangeOf(command: Command): Range | undefined {
  if (isOfBorder(command)) return { from: command.at, to: keyAfter(command.at) };
  switch (command.kind) {
    case 'range':
    case 'countCell':
    case 'clearCell':
      return { from: command.from, to: command.to };
    case 'changes':
      return { from: command.from, to: keyAfter(command.from) };
    case 'count':
    case 'clear':
      return fullRange;
    case 'transaction':
    case 'prepare':
    case 'inquire':
    case 'settle':
    case 'forget':
      return rangeOfPart(command);
    case 'openSession':
    case 'resolve':
      return undefined;
    case 'get':
    case 'length':
    case 'part':
    case 'lifetime':
    case 'put':
    case 'take':
    case 'increment':
    case 'incrementDecimal':
    case 'append':
    case 'overwrite':
    case 'setExpiry':
    case 'getAndExpire':
    case 'persist':
    case 'collectionRead':
    case 'typeOf':
    case 'contents':
    case 'collectionEdit':
    case 'replace':
    case 'reserve':
    case 'renew':
    case 'wait':
    case 'release':
      return { from: command.key, to: keyAfter(command.key) };
    default:
      return rangeOfKeys(keysOfSeveral(command));
  }
}

type OfSeveral = Command & {
  readonly kind:
    | 'getMany'
    | 'exists'
    | 'versions'
    | 'delete'
    | 'putMany'
    | 'rename'
    | 'moveMember'
    | 'copy'
    | 'keepSelected'
    | 'combine'
    | 'combineInto'
    | 'combineScores'
    | 'combineScoresInto'
    | 'moveElement'
    | 'popFirst';
};

/** The keys of a command that can have several. */
function keysOfSeveral(command: OfSeveral): readonly Key[] {
  if ('entries' in command) return command.entries.map(({ key: one }) => one);
  const named = 'keys' in command ? command.keys : [command.key];
  return 'to' in command ? [...named, command.to] : named;
}

/** The range of a command that belongs to a transaction. */
function rangeOfPart(
  command: Command & { readonly kind: 'transaction' | 'prepare' | 'inquire' | 'settle' | 'forget' },
): Range | undefined {
  switch (command.kind) {
    case 'transaction':
      return rangeOfTransaction(command);
    case 'prepare':
    case 'inquire':
      return command.pieces.length === 0 ? undefined : command.pieces.reduce(enclosingRange);
    case 'settle':
    case 'forget':
      return command.within;
  }
}

function rangeOfKeys(keys: readonly Key[]): Range | undefined {
  if (keys.length === 0) return undefined;
  let low = keys[0]!;
  let high = low;
  for (const one of keys) {
    if (one < low) low = one;
    if (one > high) high = one;
  }
  return { from: low, to: keyAfter(high) };
}

function rangeOfTransaction(command: Command & { readonly kind: 'transaction' }): Range | undefined {
  const parts: (Range | undefined)[] = [rangeOfKeys(command.checks.map((check) => check.key))];
  for (const { from, to } of command.ranges) parts.push({ from, to });
  for (const one of command.commands) parts.push(rangeOf(one));
  let whole: Range | undefined;
  for (const part of parts) if (part !== undefined) whole = whole === undefined ? part : enclosingRange(whole, part);
  return whole;
}
