import { expect, test } from 'vitest';
import { snapshot } from '../../../test/fixtures/rigs/snapshots.ts';
import { extendSeries, startSeries } from './newSeries.ts';
import { beginningOf, currentSnapshots } from './snapshot.ts';

test('a backup follows all that are listed, and has the date of its own clock', () => {
  const start = startSeries([snapshot(9_000_000)], { dueMs: 9_000_000, runMs: 7 }, 100);

  expect(start).toEqual({ atMs: 100, sequence: 9_000_001, round: 9_000_000, runMs: 7 });
});

test('it is not dated before a round whose clock is a little ahead, nor like another series', () => {
  expect(startSeries([snapshot(500)], { dueMs: 500 }, 100).atMs).toBe(501);
});

test('log from a clock that was set back supersedes no snapshot with later times', () => {
  const first = snapshot(100, { series: 'ab-100', sequence: 100, seriesSequence: 100 });
  const second = extendSeries(first, 200, 200);
  const third = extendSeries(second, 50, 50);
  const fourth = extendSeries(third, 60, 60);

  expect(currentSnapshots([first, second, third, fourth])).toEqual([fourth, second]);
  expect(beginningOf(fourth.series)).toBe(100);
});
