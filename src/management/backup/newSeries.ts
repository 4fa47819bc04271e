import { clockSkewMsMax } from '../../foundation/base/index.ts';
import { changedUploadMs, idleUploadMs } from './limits.ts';
import { nextSequence } from './sequence.ts';
import { beginningOf, type Snapshot, type SnapshotLabel } from './snapshot.ts';

/** The round of backups, as its record has it. */
export interface Round {
  /** Names the round. It is the time on the clock that began it, so it says nothing about order. */
  readonly dueMs: number;
  /** The running time of the system. */
  readonly runMs?: number | undefined;
}

/** The fields with which a full backup takes its place among the others. */
export interface SeriesStart {
  /** The time in the name of its series. */
  readonly atMs: number;
  readonly sequence: number;
  readonly round: number;
  readonly runMs: number;
}

/** BACKUP-7: only a backup that began in a round satisfies it. A later date does not. */
export function isOfRound(backup: Pick<SnapshotLabel, 'round'> | undefined, { dueMs }: Round): boolean {
  return backup?.round === dueMs;
}

/** `listed`: all snapshots of the repository, from before the data is read. */
export function startSeries(listed: readonly Snapshot[], { dueMs, runMs = 0 }: Round, nowMs: number): SeriesStart {
  // Earlier versions compare this time with that of the round, whose clock may be a little ahead.
  let atMs = dueMs - nowMs <= clockSkewMsMax ? Math.max(nowMs, dueMs) : nowMs;

  const taken = new Set(listed.map(({ series }) => beginningOf(series)));
  while (taken.has(atMs)) atMs++;

  return { atMs, sequence: nextSequence(listed, nowMs), round: dueMs, runMs };
}

/** Returns the fields of the only snapshot of a series. */
export function singleSnapshot({ atMs, ...place }: SeriesStart) {
  return { ...place, series: String(atMs), fromMs: atMs, toMs: atMs };
}

/**
 * Returns the label of the next snapshot of a database, which has the log up to `toMs`. After a clock was set back it
 * begins another series, because it would otherwise supersede a snapshot that can be restored to later times.
 */
export function extendSeries<Label extends Pick<SnapshotLabel, 'series' | 'fromMs' | 'toMs' | 'sequence'>>(
  last: Label,
  toMs: number,
  nowMs: number,
): Label {
  const sequence = nextSequence([last], nowMs);
  const series = toMs < last.toMs ? `${last.series.replace(/-at\d+$/, '')}-at${sequence}` : last.series;

  return { ...last, series, sequence, fromMs: Math.min(last.fromMs, toMs), toMs };
}

/** Returns how long after an upload of the log of a database or of the store the next one is due. */
export function uploadPauseMs(hasChanged: boolean): number {
  return hasChanged ? changedUploadMs : idleUploadMs;
}
