import type { Bytes, Key, Range } from '../../foundation/base/index.ts';
import type { Answer, Command, Get, TransactionName } from '../command/index.ts';
import type { Displacement } from './collections/displacements.ts';
import type { TransactionFigures } from './figures.ts';
import type { History } from './history.ts';
import type { LoadSampler } from './loadSampler.ts';
import type { MergeStage } from './mergeStage.ts';
import type { DraftedEntry, NextEntry } from './scripts/entryDraft.ts';
import type { ScriptClock } from './scripts/scriptClock.ts';
import type { CellRow } from './storage/cellRow.ts';

/** A position in the log of a cell: the epoch of its configuration, and the index, which continues across epochs. */
export interface LogPosition {
  readonly epoch: number;
  readonly index: number;
}

/** A new cell that takes over the keys from `from` on. */
export interface SplitOff {
  readonly cell: string;
  readonly from: Key;
}

/** The content of the commit that merges two cells in the engine. */
export interface MergedRows {
  readonly clear: readonly Range[];
  readonly rows: readonly CellRow[];
  /** The rows that the lower cell takes over. They are the same on every replica. */
  readonly taken: readonly CellRow[];
  readonly past: History;
}

/** An encoded answer, or what has to happen first: see `read`. */
export type ReadResult = Bytes | 'needs time' | 'needs leader' | 'needs change' | 'damaged';

/** The results of one group of a batch, in the order of its operations. Each is an encoded `OperationResult`. */
export interface AppliedGroup {
  readonly session: string;
  readonly results: readonly { readonly sequence: number; readonly result: Bytes }[];
}

/**
 * The replicated state of one cell: the result of applying its log in order. It is deterministic: the same entries give
 * the same rows and the same results on every replica. Changes since the last checkpoint are in memory, the rest is in
 * the storage engine.
 */
export interface CellState {
  /** The position up to which entries are applied. */
  readonly applied: LogPosition;
  /** The log time of the last batch applied, in milliseconds since 1970. */
  readonly timeMs: number;
  /** The version of the last operation. Every later operation has a higher one. */
  readonly version: number;
  /** Number of live keys, and bytes of keys and values. After a split, only those that are counted so far. */
  readonly size: { readonly keys: number; readonly bytes: number };
  readonly transactions: TransactionFigures;
  /** The actual state behind a wrapper, or this object itself. */
  readonly itself: CellState;
  readonly stage: MergeStage | undefined;
  /** The feature level that the cell uses: 0 is that of the first released version. */
  readonly level: number;
  readonly isCounted: boolean;
  /** A sample of the commands to this cell, to measure its load. */
  readonly loadSampler: LoadSampler;
  readonly scriptClock: ScriptClock;
  /** The recent changes. A cell that is split off continues with the history of its old cell. */
  history: History;
  /** True if a damaged row was found. The replica must fetch the state from another member before it votes again. */
  readonly isDamaged: boolean;

  /** Applies an encoded batch (see operation.ts). Malformed bytes are a bug of the leader and fail an assertion. */
  apply(position: LogPosition, batch: Bytes): readonly AppliedGroup[];
  /** On the leader: runs the scripts of the next entry. Only `size` shows their writes before the entry is applied. */
  draftEntry(entry: NextEntry): DraftedEntry;
  /** Skips an entry that changes no row: a stop-sign. `now` is the merge stage after it. */
  skip(position: LogPosition, now?: MergeStage): void;
  /** Skips an entry that raises the feature level. */
  raise(position: LogPosition, level: number): void;
  /**
   * Checks for damage in everything that `unite` needs from the two cells. `isDamaged` is then set in the damaged one.
   */
  examine(upper: CellState): void;
  /**
   * Applies the stop-sign with which this cell takes over all keys of `upper`, whose log has ended. Neither state can
   * be used until the returned rows and ranges are committed and the state is loaded again.
   */
  unite(position: LogPosition, upper: CellState): MergedRows;
  /**
   * The answer of a sealed cell to a group that arrives too late. Nothing is executed any more. Undefined if the group
   * cannot be decoded.
   */
  closing(group: Bytes): AppliedGroup | undefined;
  /**
   * Applies a stop-sign after which this cell holds only the keys below `upper.from`. Returns what the new cell needs,
   * as rows for one commit: its keys, log time and minimum version. Until that commit the engine may hold older
   * versions of those rows. Sessions stay, because the name of each says that it belongs to this cell (CELL-15).
   */
  split(
    position: LogPosition,
    upper: SplitOff,
  ): { readonly clear: readonly Range[]; readonly rows: readonly CellRow[]; readonly past: History };
  /** Answers `changes` at once, as an encoded `OperationResult`. */
  changes(command: Command & { readonly kind: 'changes' | 'events' }): Bytes;
  /**
   * Answers an encoded read command, as an encoded `OperationResult`, or returns what has to happen first.
   *
   * 'needs time': by the leader's clock `nowMs` a key has expired, but log time has not confirmed it yet. Propose a
   * batch, wait until it is applied, and read again. 'needs leader': the leader has to act on `border` (no cell begins
   * at the key yet), `merge` (one does) or `arrange`. 'needs change': `changes` waits for a change.
   *
   * `waitedMs`: how long ago the read first met a lock.
   */
  read(command: Bytes, nowMs: number, waitedMs?: number): ReadResult;
  /**
   * The answer to a `get`. It stays valid as long as it is kept. Undefined if `read` must be used instead. The leader's
   * clock is read only for keys with an expiry, because that costs more than everything else here.
   */
  find(command: Get, nowMs: () => number): Answer | undefined;
  /**
   * Calls `run` whenever an operation has delivered outcomes of transactions or ended a claim. Their keys are unlocked
   * until the next operation.
   */
  whenSettled(run: () => void): void;
  /** Whether an undecided transaction or a reservation blocks an encoded command. */
  isLocked(command: Bytes): boolean;
  displacements(): readonly Displacement[];
  /** Whether a border would separate a key from rows that are staged for it. */
  isStagingAcross(border: Key): boolean;
  /** Up to `keysMax` keys from `from` on, in order, each with the size of the key and its value. */
  walk(from: Key, keysMax: number): readonly (readonly [Key, number])[];
  /**
   * Set while the peer starts and others wait for it. Meanwhile values are written without reading what they replace.
   * Such keys are not counted yet, and damage in the old values is found later, when they are read.
   */
  hurry(isNeeded: boolean): void;
  /** Reads all values that were replaced without reading them. Required before a freeze. */
  seeAll(): void;
  /** Whether there are no such values. */
  isSeen(): boolean;
  /** Counts some of the keys that are not counted since a split or a replay. */
  countSome(keysMax: number): void;
  /** Whether all transactions over several cells that this cell has voted for up to that log time are decided. */
  isDecidedUpTo(timeMs: number): boolean;
  /**
   * Transactions over several cells that need attention: undecided, or remembered, for too long at the time `nowMs`.
   */
  overdue(nowMs: number): readonly TransactionName[];
  /** When the next key expires or the conversion continues, so that an idle leader can propose a batch for it. */
  nextExpiryMs(): number | undefined;

  /** Bytes of memory used by changes since the last checkpoint, including those being committed. */
  readonly pendingBytes: number;
  /** The part of those changes that lies in resident collections, where it takes no more memory than stored rows. */
  readonly unflushedBytes: number;
  /** Does the work that `freeze` would have with at least `bytesMin` of them. */
  flushSome(bytesMin: number): void;
  /**
   * Freezes the changes since the last freeze and returns them as rows for `Storage.commit` (undefined deletes).
   * `applied` is among them, so state, position and sessions form one atomic checkpoint. Reads still see the frozen
   * rows. `committed` must be called before the next freeze. All keys that a replay has left must be counted.
   */
  freeze(): { readonly clear: readonly Range[]; readonly rows: readonly CellRow[] };
  /** The frozen rows are in the engine and can be dropped from memory. */
  committed(): void;
  /** Drops everything in memory and loads the range from the engine: at start, and after a snapshot was installed. */
  load(range: Range): void;
}

/** The ranges of rows in the engine that make up the state of a cell. A snapshot of the cell contains them. */
export type StateRanges = (cell: string, range: Range) => readonly Range[];
