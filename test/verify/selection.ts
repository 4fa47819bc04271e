import { hasFailed, type Row, type Verdicts } from './verdicts.ts';

/** On a new machine a test first builds its images and released versions. */
const coldCacheSeconds = 15 * 60;
const firstRunSecondsMax = 90 * 60;

/** The time after which a test counts as hung. Its cases have shorter limits, but those need a responsive process. */
export function secondsMaxOf(row: Row | undefined): number {
  return row?.seconds === undefined ? firstRunSecondsMax : 3 * row.seconds + coldCacheSeconds;
}

/** Failed tests, then flaky ones, then those without a verdict, then those that have waited for the most commits. */
export function byUrgency(tests: readonly string[], verdicts: Verdicts, ageOf: (commit: string) => number): string[] {
  const order = ['failed', 'flaky', 'interrupted', undefined, 'passed'];
  const ranked = tests.map((test) => {
    const row = verdicts[test];
    return { test, rank: order.indexOf(row?.verdict), age: row === undefined ? 0 : ageOf(row.commit) };
  });

  return ranked.sort((a, b) => a.rank - b.rank || b.age - a.age).map(({ test }) => test);
}

/** Lack of time never hides a failure. A test that has never passed may need all of its limit. */
export function mayBegin(row: Row | undefined, leftSeconds: number): boolean {
  return hasFailed(row) || (row?.seconds ?? firstRunSecondsMax) <= leftSeconds;
}
