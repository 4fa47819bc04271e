/**
 * The place of a backup among the others. A sequence number is higher than all that its writer has found, and at least
 * the time of its clock. So it can be compared with the time of a backup of an earlier version, which has none.
 */
export interface Sequenced {
  readonly sequence?: number | undefined;
  /** For a database: the sequence number with which its series began. */
  readonly seriesSequence?: number | undefined;
  readonly fromMs: number;
  readonly toMs: number;
}

export function sequenceOf({ sequence, toMs }: Sequenced): number {
  return sequence ?? toMs;
}

/** BACKUP-6: sorts the newest backup first, whatever the clocks of the writers have shown. */
export function newestFirst(a: Sequenced, b: Sequenced): number {
  const bySeries = (b.seriesSequence ?? sequenceOf(b)) - (a.seriesSequence ?? sequenceOf(a));
  return bySeries || (b.sequence ?? b.fromMs) - (a.sequence ?? a.fromMs);
}

/**
 * Whether a backup is newer than another by its series, and was also written later. Only then an earlier end proves a
 * wrong clock: a series still gets log while the base backup of the next one is uploaded.
 */
export function isSuccessor(one: Sequenced, other: Sequenced): boolean {
  return one.sequence !== undefined && one.sequence > sequenceOf(other) && newestFirst(one, other) < 0;
}

/** Returns the sequence number of a backup that begins after all of these. */
export function nextSequence(earlier: readonly Sequenced[], nowMs: number): number {
  return earlier.reduce((next, one) => Math.max(next, sequenceOf(one) + 1), nowMs);
}
