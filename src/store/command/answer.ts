import {
  bool,
  bytes,
  encode,
  f64,
  type Infer,
  key,
  list,
  oneOf,
  optional,
  record,
  text,
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import { historyPlace } from './changePosition.ts';
import { element } from './collections/collectionCommand.ts';
import { integer } from './integer.ts';
import { reservationAnswers } from './reservationCommand.ts';
import { scriptAnswers, storedAnswers } from './scripts/scriptCommand.ts';
import { streamAnswers } from './streams/streamAnswer.ts';
import { transactionName } from './transactionName.ts';
import { collectionKind, valueKind } from './valueKind.ts';

/** Why a command was executed without success. */
export const problem = oneOf([
  /** The value is not a 64-bit integer. */
  'notAnInteger',
  /** The sum does not fit in 64 bits. */
  'overflow',
  /** A key, a value or an answer exceeds a limit. */
  'tooLarge',
  /** The cell has too many sessions to open another one. */
  'sessionRefused',
  /** The command cannot be decoded, for example because it comes from a peer of another version. */
  'malformed',
  /** The cell does not hold all keys of the command. Another cell does. */
  'moved',
  /** The new value would exceed the limit. */
  'valueTooLarge',
  /** The command concerns several cells, and only some of them have executed it. */
  'partly',
  /** The key holds a value of another type. */
  'wrongType',
  /** The score would be NaN. */
  'notANumber',
  /** The value is not a decimal number. */
  'notADecimal',
  /** The stream does not exist. */
  'noStream',
  /** The stream has no consumer group of that name. */
  'noGroup',
  /** The stream has a consumer group of that name already. */
  'groupExists',
  /** An id or counter contradicts the entries of the stream. */
  'invalidId',
]);
export type Problem = Infer<typeof problem>;

const rowAnswer = record({ key, value: bytes, version: f64, expiresAtMs: optional(f64) });
export type RowAnswer = Infer<typeof rowAnswer>;

const plainVariants = {
  /** Success. The version is that of the operation. */
  ok: variant(1, { version: f64 }),
  /** The condition was not met, and nothing changed. */
  notDone: variant(2, {}),
  missing: variant(3, {}),
  value: variant(4, { value: bytes, version: f64, expiresAtMs: optional(f64) }),
  integer: variant(5, { value: integer }),
  /** `more` is true if a limit ended the list. Continue after the last row. */
  rows: variant(6, { rows: list(rowAnswer), more: bool }),
  /** When the key expires, as absolute time and as remaining time. Undefined if it does not expire. */
  lifetime: variant(7, { expiresAtMs: optional(f64), remainingMs: optional(f64) }),
  versions: variant(8, { versions: list(f64) }),
  error: variant(9, { problem, text }),
};

const plainAnswer = union(plainVariants);
export type PlainAnswer = Infer<typeof plainAnswer>;

const simpleVariants = {
  ...plainVariants,
  /** One answer for each key, in order. */
  many: variant(10, { answers: list(plainAnswer) }),
  /** One flag for each name, in order. */
  flags: variant(20, { flags: list(bool) }),
  /** `next` is where the next page begins. Undefined on the last page. */
  elements: variant(21, { elements: list(element), next: optional(varint) }),
  /** The type of the value, or undefined if the key does not exist. */
  type: variant(22, { type: optional(valueKind) }),
  /** A whole collection: its rows, with the internal names of the store. */
  contents: variant(23, { of: collectionKind, rows: list(element), version: f64, expiresAtMs: optional(f64) }),
  score: variant(40, { score: f64 }),
  /** The number of members before this one, and its score. */
  rank: variant(41, { rank: varint, score: f64 }),
  /** The elements that were taken, and from which key. */
  popped: variant(42, { key, elements: list(element) }),
  ...reservationAnswers,
  ...streamAnswers,
  ...storedAnswers,
};

const simpleAnswer = union(simpleVariants);
export type SimpleAnswer = Infer<typeof simpleAnswer>;

/**
 * The vote of a cell on a transaction.
 * - yes: the transaction is committed if all others vote yes too.
 * - no: a check failed.
 * - busy: another transaction holds a lock.
 * - barred: the transaction was cancelled here, because its vote was queried before there was one. No vote is possible
 *   any more.
 * - committed: it has been executed.
 * - closed: it is too old for a vote, and nothing is known about it. Either it was not executed, or all participants
 *   were told that it was.
 */
export const vote = oneOf(['yes', 'no', 'busy', 'barred', 'committed', 'closed']);
export type Vote = Infer<typeof vote>;

const settledVariants = {
  ...simpleVariants,
  ...scriptAnswers,
  /** The transaction was committed. One answer for each command. */
  executed: variant(11, { answers: list(simpleAnswer), version: f64 }),
  /** A check failed, and nothing was executed. */
  conflict: variant(12, {}),
  /**
   * The vote of a cell on a transaction over several cells. If the vote is yes, `answers` holds the answers to its
   * commands.
   */
  voted: variant(14, { name: transactionName, vote, version: f64, answers: list(simpleAnswer) }),
};

const settledAnswer = union(settledVariants);

/**
 * A change of a key, with its position in the log of the cell (see `historyPlace`). `clear` concerns all keys. `edit`
 * concerns a collection and has no details. `lock` and `release` report that a key was reserved for writing or
 * released.
 */
const changeRow = record({
  index: varint,
  offset: varint,
  kind: oneOf(['put', 'delete', 'expire', 'clear', 'edit', 'lock', 'release']),
  key,
  version: f64,
  /** The new value. For a lock, the name of the lock holder as text. */
  value: optional(bytes),
  expiresAtMs: optional(f64),
});
export type ChangeRow = Infer<typeof changeRow>;

/** The known outcome of an operation. 'forgotten': it is too old. 'unknownSession': its session is not known either. */
const outcomeState = oneOf(['executed', 'never', 'forgotten', 'unknownSession']);
export type OutcomeState = Infer<typeof outcomeState>;

/**
 * The answer to a command. Its nesting depth is limited by this declaration, so malicious bytes cannot exhaust the
 * stack.
 */
export const answer = union({
  ...settledVariants,
  /** `answer` is the original answer, if the operation was executed. */
  outcome: variant(13, { state: outcomeState, answer: optional(settledAnswer) }),
  /**
   * The changes of the keys in [from, to) between the given position and `next`. `missed`: the cell no longer knows all
   * changes before `next`.
   */
  changes: variant(15, {
    from: key,
    to: optional(key),
    changes: list(changeRow),
    next: historyPlace,
    missed: bool,
  }),
  /** The admin request is fulfilled for the keys up to `upTo`, which is where the cell ends. */
  arranged: variant(30, { upTo: optional(key) }),
  /** The admin request is refused. `reason` is a text for people. */
  declined: variant(31, { reason: text }),
});
export type Answer = Infer<typeof answer>;

/** The result of an operation that reached the log, or of a read. */
export const operationResult = union({
  done: variant(1, { answer }),
  /** The cell does not know the session. The operation may have been executed before, but never will be again. */
  unknownSession: variant(2, {}),
  /** The result was acknowledged, or dropped because of its age. The operation will not be executed again. */
  forgotten: variant(3, {}),
  /** The operation was cancelled by a `resolve` before it was executed, and never will be executed. */
  barred: variant(4, {}),
  /**
   * The operation that must come first has not been executed. This one has not been executed either, and can be
   * retried.
   */
  early: variant(5, {}),
  /** An undecided transaction holds a lock. Nothing was executed, and the operation can be retried. */
  locked: variant(6, {}),
  /**
   * Another client has reserved a key that the operation would write. Nothing was executed, and the operation can be
   * retried.
   */
  reserved: variant(7, { label: text, remainingMs: f64 }),
  /** The result has `length` bytes, too many for a message. Its sender holds it for `fetchPart`. */
  held: variant(8, { handle: text, length: varint }),
  /** A restore has ended the epoch of its store. The operation was not executed, and never will be. */
  fenced: variant(9, {}),
});
export type OperationResult = Infer<typeof operationResult>;

export const movedAnswer: Answer = {
  kind: 'error',
  problem: 'moved',
  text: 'the cell does not hold all keys of the command',
};

/**
 * Another cell holds the keys. This is stored like a result, so that the operation is never executed under this id
 * (CELL-15).
 */
export const movedResult = encode(operationResult, { kind: 'done', answer: movedAnswer });
