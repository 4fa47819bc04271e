import { assert, encode } from '../../../foundation/base/index.ts';
import type { JournalPosition } from '../../../foundation/world/index.ts';
import { type CellState, rangesInSlot, rowsInSlot } from '../../state/index.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import { reachFailpoint } from '../failpoints.ts';
import { checkpointKey, checkpointRow } from '../journalRecords.ts';
import {
  flushedShare,
  journalTimes,
  largeRemovalBytes,
  logCheckMs,
  logMemoryBytesMin,
  logShareMax,
  restMs,
  restTimes,
} from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import { trimPositionRow } from './journalTrim.ts';
import type { PendingSplits } from './pendingSplits.ts';

/** Called with the log time and index of a checkpoint when it is in the engine. */
type Demanded = (timeMs: number, index: number) => void;

/**
 * Writes the state of a cell to the engine from time to time: rows, position, promise and configuration in one batch.
 * The journal may be trimmed only up to a finished checkpoint (CELL-11).
 */
export class Checkpointer {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #state: CellState;
  readonly #pendingSplits: PendingSplits;
  #isUnderWay = false;
  /**
   * The log is kept from the checkpoint before the last on, so that a follower that was away briefly needs no snapshot.
   */
  #index: number;
  #trimmable: JournalPosition = 0;
  #lastEnd: JournalPosition;
  /** The largest size of the cell since the last checkpoint. */
  #peakBytes = 0;
  /** The deleted data that the latest checkpoint removes from the engine. */
  #removedBytes = 0;
  /** Until this time, restoring service has priority over checkpoints. */
  #restsUntilMs = 0;
  #logCheckedMs: number;
  /** The log must be kept from this index on, because a snapshot of it is being fetched. */
  readonly #pinnedIndex: () => number;
  taken = 0;
  /** Callbacks that wait for a checkpoint of everything that was applied when they were added. */
  #demands: Demanded[] = [];

  constructor(
    context: ReplicaContext,
    acceptor: Acceptor,
    state: CellState,
    pendingSplits: PendingSplits,
    pinnedIndex: () => number,
  ) {
    this.#context = context;
    this.#pinnedIndex = pinnedIndex;
    this.#acceptor = acceptor;
    this.#state = state;
    this.#pendingSplits = pendingSplits;
    this.#index = state.applied.index;
    this.#lastEnd = context.world.storage.end;
    this.#logCheckedMs = context.world.clock.monotonicMs();
  }

  /** The position up to which this replica does not need the journal. */
  get trimmable(): JournalPosition {
    return this.#trimmable;
  }

  get isUnderWay(): boolean {
    return this.#isUnderWay;
  }

  /** Whether the checkpoint in progress, or the one that waits for it, removes many rows. */
  get isRemovingMuch(): boolean {
    return this.#isUnderWay && Math.max(this.#removedBytes, this.#deletedBytes) >= largeRemovalBytes;
  }

  get #deletedBytes(): number {
    return this.#peakBytes - this.#state.size.bytes;
  }

  /** Replayed records count too: the first one ends at this position. */
  countFrom(position: JournalPosition): void {
    this.#lastEnd = Math.min(this.#lastEnd, position);
  }

  /**
   * Delays checkpoints after a start, because others wait for this peer. The replayed changes are in the journal
   * already. Looking up what they replaced and writing them to the engine takes longer than the replay itself. So both
   * wait a moment, unless much more is written meanwhile.
   */
  rest(): void {
    this.#restsUntilMs = this.#context.world.clock.monotonicMs() + restMs;
  }

  tick(): void {
    this.#endRest();
    this.#checkLog();
  }

  /**
   * Small entries take several times their size in memory, and a slow writer would need days to reach a checkpoint. A
   * follower of a small cell catches up as fast with a snapshot, so that cell keeps a short log.
   */
  #checkLog(): void {
    const nowMs = this.#context.world.clock.monotonicMs();
    if (nowMs - this.#logCheckedMs < logCheckMs) return;
    this.#logCheckedMs = nowMs;

    const usefulBytes = Math.min(logShareMax * this.#state.size.bytes, this.#context.policy.checkpointBytes);
    const bytesMax = Math.max(logMemoryBytesMin, usefulBytes);
    const isLong = this.#acceptor.log.takesMoreAfter(this.#index, bytesMax);
    if (isLong && this.#demands.length === 0) this.demand(() => undefined);
  }

  /** There may be no write after a start, so this schedules the check. */
  #endRest(): void {
    if (this.#restsUntilMs === 0 || this.isResting) return;
    this.#state.hurry(false);
    if (!this.#state.isSeen()) return;
    this.#restsUntilMs = 0;
    this.#context.flushLater();
  }

  get isResting(): boolean {
    return this.#context.world.clock.monotonicMs() < this.#restsUntilMs;
  }

  /** Takes a checkpoint if enough was written since the last one. False if the state turns out to be damaged. */
  maybe(): boolean {
    this.#peakBytes = Math.max(this.#peakBytes, this.#state.size.bytes);
    if (this.#isUnderWay || this.#state.isDamaged || !this.#acceptor.isSettled || !this.#isDue) return true;
    if (this.#prepare()) return true;

    this.#removedBytes = this.#deletedBytes;
    this.#peakBytes = 0;
    this.#state.seeAll();
    if (this.#state.isDamaged) return false;

    if (this.#isCurrent) this.#renew();
    else this.take();
    return true;
  }

  /** Spreads the pause for the changes of resident collections over several turns. Returns false if none is needed. */
  #prepare(): boolean {
    const { checkpointBytes } = this.#context.policy;
    const sliceBytes = flushedShare * checkpointBytes;
    const isLate = this.#journaledBytes > (journalTimes + 1) * checkpointBytes;
    if (this.#isWanted || isLate || this.#state.unflushedBytes <= sliceBytes) return false;

    this.#state.flushSome(sliceBytes);
    this.#context.flushLater();
    return true;
  }

  get #isWanted(): boolean {
    return !this.#pendingSplits.isEmpty || this.#demands.length > 0;
  }

  get #journaledBytes(): number {
    return this.#context.world.storage.end - this.#lastEnd;
  }

  /**
   * Whether the engine already has the whole state of this cell: all journal records since the last checkpoint belong
   * to other cells.
   */
  get #isCurrent(): boolean {
    return !this.#isWanted && this.#state.applied.index === this.#index && this.#context.journaledUpTo <= this.#lastEnd;
  }

  /**
   * Moves the position without a commit. With many idle cells, a commit for each would delay those of the active ones.
   */
  #renew(): void {
    const { end } = this.#context.world.storage;
    this.#lastEnd = end;
    this.#state.committed();
    this.#trim(this.#index, this.#acceptor.log.trimPosition(this.#index, end));
  }

  #trim(index: number, trimmable: JournalPosition): void {
    this.#trimmable = trimmable;
    this.#acceptor.log.forget(this.#index, this.#pinnedIndex());
    this.#index = index;
    this.#context.trimJournal();
  }

  get #isDue(): boolean {
    if (this.#isWanted) return true;
    // Deleted rows become free space only by a checkpoint, and a small one needs little space itself.
    if (this.#context.world.storage.isOnReserve && this.#state.pendingBytes > 0) return true;

    const { checkpointBytes } = this.#context.policy;
    const tableBytes = this.#state.pendingBytes - this.#state.unflushedBytes;
    const changedBytes = Math.max(tableBytes, this.#journaledBytes / journalTimes, this.#deletedBytes);
    return changedBytes >= (this.isResting || !this.#state.isSeen() ? restTimes : 1) * checkpointBytes;
  }

  /** Requests a checkpoint as soon as possible: at the end of this turn, or after the one in progress. */
  demand(then: Demanded): void {
    this.#demands.push(then);
    this.#context.flushLater();
  }

  /** Another commit of the state is in progress: no checkpoint is taken until `installed`. */
  hold(): void {
    this.#isUnderWay = true;
  }

  /** The rows were replaced by those of a snapshot or of a merge. */
  installed(index: number, wasHeld = false): void {
    if (wasHeld) this.#isUnderWay = false;
    this.#index = index;
    const { end } = this.#context.world.storage;
    this.#lastEnd = end;
    this.#trimmable = this.#acceptor.log.trimPosition(index, end);
  }

  /** Takes a checkpoint of a whole state. */
  take(): void {
    assert(this.#acceptor.isSettled, 'CELL-24: a checkpoint names a ballot whose log is not synced');
    const { end } = this.#context.world.storage;
    const { applied, timeMs } = this.#state;
    const { index } = applied;
    const demands = this.#demands.splice(0);
    const { clear, rows } = this.#state.freeze();
    const checkpoint = this.#acceptor.checkpoint('whole', index);
    const row = { key: checkpointKey(checkpoint.config.cell), value: encode(checkpointRow, checkpoint) };
    const trimmable = this.#acceptor.log.trimPosition(index, end);
    this.#isUnderWay = true;
    this.#lastEnd = end;

    const { active: present } = this.#context.rowSlots;
    const { log } = this.#context.world;
    const marks = [row, trimPositionRow(checkpoint.config.cell, trimmable, this.#context.world.storage)];
    this.#pendingSplits.commit(rangesInSlot(present, clear), [...rowsInSlot(present, rows), ...marks], () => {
      reachFailpoint(log, 'checkpoint/2 on the disk');
      this.#isUnderWay = false;
      this.taken++;
      this.#state.committed();
      this.#trim(index, trimmable);
      reachFailpoint(log, 'checkpoint/3 the journal is trimmed');
      for (const demanded of demands) demanded(timeMs, index);
      if (this.#demands.length > 0) this.#context.flushLater();
    });

    reachFailpoint(log, 'checkpoint/1 on its way to the disk');
  }
}
