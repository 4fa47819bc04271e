import { expect, test } from 'vitest';
import { clockSkewMsMax, isInFuture, leftUntil } from './storedTime.ts';

test('a deadline lasts until its end, unless no right clock can have set it (CLOCK-1)', () => {
  const deadlines = [-1, 0, 1, 500 + clockSkewMsMax, 501 + clockSkewMsMax];

  expect(deadlines.map((ms) => leftUntil(1_000 + ms, 1_000, 500))).toEqual([0, 0, 1, 500 + clockSkewMsMax, 0]);
});

test('a time from a clock that is a little ahead is not in the future', () => {
  expect([0, clockSkewMsMax, clockSkewMsMax + 1].map((ms) => isInFuture(ms, 0))).toEqual([false, false, true]);
});
