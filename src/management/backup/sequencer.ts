import { extendSeries, type Round, type SeriesStart, startSeries } from './newSeries.ts';
import { nextSequence } from './sequence.ts';
import type { Snapshot, SnapshotLabel } from './snapshot.ts';

/**
 * Gives rising sequence numbers to the open series of one database, and to their uploads (BACKUP-6). A listing lacks
 * what is still on its way, and the wall clock is below all numbers once a clock has been ahead.
 */
export class Sequencer {
  #last = 0;

  /** Returns the sequence number of a series that continues a listed one. */
  continue(listed: readonly Snapshot[], nowMs: number): number {
    this.#last = Math.max(nextSequence(listed, nowMs), this.#last + 1);
    return this.#last;
  }

  /** Like `startSeries`. */
  start(listed: readonly Snapshot[], round: Round, nowMs: number): SeriesStart {
    const start = startSeries(listed, round, nowMs);
    this.#last = Math.max(start.sequence, this.#last + 1);
    return { ...start, sequence: this.#last };
  }

  /** Like `extendSeries`. The number stays used if the upload fails, because its snapshot may exist all the same. */
  extend<Label extends Pick<SnapshotLabel, 'series' | 'fromMs' | 'toMs' | 'sequence'>>(
    last: Label,
    toMs: number,
    nowMs: number,
  ): Label {
    const label = extendSeries(last, toMs, Math.max(nowMs, this.#last + 1));
    this.#last = label.sequence!;
    return label;
  }
}
