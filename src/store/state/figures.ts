import type { Key } from '../../foundation/base/index.ts';

/** The figures that a checkpoint stores besides the rows. */
export interface StateFigures {
  readonly timeMs: number;
  readonly version: number;
  readonly keys: number;
  readonly bytes: number;
  /** Keys from here on are not counted yet. Undefined if all are counted. */
  readonly uncountedFrom: Key | undefined;
}

/** Transactions over several cells in which this cell participates, and its reservations. */
export interface TransactionFigures {
  /** Voted for and not decided yet. The keys that they read and write are locked. */
  readonly undecided: number;
  /** Number of yes votes since the peer started. */
  readonly votes: number;
  /** Keys that are reserved. */
  readonly reserved: number;
}
