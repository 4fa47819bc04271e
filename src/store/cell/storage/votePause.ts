import type { CellReport } from '../cellReport.ts';
import { votePauseMsMax } from '../limits.ts';
import type { Replica } from '../replica.ts';

/**
 * BACKUP-1: a backup has each transaction wholly or not at all. Each cell is pinned without an undecided transaction,
 * and casts no vote of yes until all cells are pinned. So a transaction that one snapshot has was prepared in all its
 * cells before their pins, and decided there. Declining votes only makes this likely; `end` checks it.
 */
export class VotePause {
  readonly replica: Replica;
  /** The replica at the beginning. */
  readonly before: CellReport;
  readonly beganMs: number;
  readonly #lastUndeclined: number;
  /** The number of votes when the cell became quiet. */
  #votes: number | undefined;

  constructor(replica: Replica, nowMs: number) {
    this.replica = replica;
    this.before = replica.report();
    this.beganMs = nowMs;
    this.#lastUndeclined = replica.logEnd;
    replica.requestHandler.proposalQueue.declinesUntilMs = this.untilMs;
  }

  get untilMs(): number {
    return this.beganMs + votePauseMsMax;
  }

  /** Returns true if the cell can be pinned now. Votes count from then on. */
  beginIfQuiet(): boolean {
    const { applied, transactions } = this.replica.applier.state;
    if (applied.index < this.#lastUndeclined || transactions.undecided > 0) return false;

    this.#votes = transactions.votes;
    return true;
  }

  /** Returns whether the cell has stayed quiet. */
  end(): boolean {
    const queue = this.replica.requestHandler.proposalQueue;
    // A later backup may have extended the pause.
    if (queue.declinesUntilMs === this.untilMs) queue.declinesUntilMs = undefined;

    return this.#votes === this.replica.applier.state.transactions.votes;
  }
}
