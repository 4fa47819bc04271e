import { expect, test } from 'vitest';
import { database } from '../../../test/fixtures/rigs/snapshots.ts';
import { countTrials, deferredTrials } from './trials.ts';

const hourMs = 3_600_000;
const gibibyte = 2 ** 30;

/** Returns the number of test restores in 90 days, of a part that wants one every hour. */
function trialsOf(bytes: number, problem?: string): number {
  let accounts = {};
  let count = 0;
  for (let runMs = 0; runMs < 90 * 24 * hourMs; runMs += hourMs) {
    if (deferredTrials(accounts, runMs, undefined).length > 0) continue;

    const check = { atMs: runMs, series: problem ? '1' : String(runMs), problem };
    accounts = countTrials(accounts, [{ ...database, bytes, check }], runMs);
    count++;
  }
  return count;
}

test('test restores keep to their budget, also if they fail', () => {
  expect([trialsOf(50 * gibibyte), trialsOf(50 * gibibyte, 'damaged')]).toEqual([7, 7]);
});

test('small data never waits, and the largest has one each month', () => {
  expect([trialsOf(gibibyte / 10), trialsOf(9_000 * gibibyte)]).toEqual([90 * 24, 4]);
});

test('a requested round has one test restore beyond the budget', () => {
  const part = (round: number, checked: number) => {
    return { ...database, bytes: 50 * gibibyte, round, fullMs: round, check: { atMs: 0, series: String(checked) } };
  };

  const saved = countTrials(countTrials({}, [part(1, 1)], 0), [part(2, 1)], 0);
  expect([undefined, 2].map((round) => deferredTrials(saved, 0, round))).toEqual([['d1'], []]);
  expect(deferredTrials(countTrials(saved, [part(2, 2)], 0), 0, 2)).toEqual(['d1']);
});
