import { badAgeMsMax, badIntervalsMin, badSpanMsMin, judgedIntervals, processorIntervals } from './limits.ts';
import type { Interval } from './observation.ts';

export function sumOf<Field extends string>(items: readonly Readonly<Record<Field, number>>[], field: Field): number {
  return items.reduce((sum, item) => sum + item[field], 0);
}

/** Returns the recent processor time as a share of a core; undefined before the first interval. */
export function cpuShareOf(intervals: readonly Interval[]): number | undefined {
  const recent = intervals.slice(-processorIntervals);
  return recent.length === 0 ? undefined : sumOf(recent, 'cpuMs') / sumOf(recent, 'ms');
}

/**
 * Returns the counts of the last intervals with traffic if that keeps failing, and otherwise undefined. Intervals
 * without traffic are skipped, so a service with one visitor a minute is judged too.
 */
export function lastingFailure<Counts extends { readonly ended: number }>(
  intervals: readonly Interval[],
  countsOf: (interval: Interval) => Counts | undefined,
  isBad: (counts: Counts) => boolean,
): readonly Counts[] | undefined {
  const judged: Counts[] = [];
  const badAgesMs: number[] = [];
  let ageMs = 0;

  for (const interval of intervals.toReversed()) {
    const counts = countsOf(interval);
    if (counts !== undefined && counts.ended > 0) {
      judged.push(counts);
      if (isBad(counts)) badAgesMs.push(ageMs);
    }

    if (judged.length === judgedIntervals) break;
    ageMs += interval.ms;
  }
  if (badAgesMs.length < badIntervalsMin) return undefined;

  const newestMs = badAgesMs[0]!;
  const oldestMs = badAgesMs.at(-1)!;
  return newestMs <= badAgeMsMax && oldestMs - newestMs >= badSpanMsMin ? judged : undefined;
}
