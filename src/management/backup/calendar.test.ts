import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { monthOf, weekOf } from './calendar.ts';

test('a month ends with its last millisecond in UTC', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: -1_000, max: 10_000 }), (month) => {
      const firstMs = Date.UTC(1970, month, 1);

      expect([monthOf(firstMs - 1), monthOf(firstMs)]).toEqual([monthOf(0) + month - 1, monthOf(0) + month]);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

test('a week begins on Monday', () => {
  const mondayMs = Date.parse('2027-01-04T00:00Z');
  const week = weekOf(mondayMs);

  expect([weekOf(mondayMs - 1), weekOf(Date.parse('2027-01-10T23:59Z'))]).toEqual([week - 1, week]);
});
