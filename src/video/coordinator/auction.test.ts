import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { auction } from './auction.ts';
import { bidStep } from './limits.ts';

/** The highest total value, by trying every assignment. */
function optimum(values, taken = new Set()) {
  const [first, ...others] = values;
  if (first === undefined) return 0;
  const totals = first.map((value, lot) => (taken.has(lot) ? 0 : value + optimum(others, new Set([...taken, lot]))));
  return Math.max(optimum(others, taken), ...totals);
}

test('the total value is within one step per bidder of the optimum', () => {
  const random = new Random(1);
  for (let run = 0; run < 100; run++) {
    const lots = Array.from({ length: random.between(1, 5) }, () => ({ price: 0, winner: undefined }));
    const values = Array.from({ length: random.between(1, 5) }, () =>
      lots.map(() => random.below(4) * random.fraction()),
    );
    auction(new Map(values.map((row, bidder) => [bidder, row.map((value, i) => ({ value, lots: [lots[i]] }))])));
    const winners = lots.flatMap(({ winner }) => winner ?? []);
    const total = lots.reduce((sum, { winner }, i) => sum + (values[winner]?.[i] ?? 0), 0);
    expect(new Set(winners).size).toBe(winners.length);
    expect(total).toBeGreaterThanOrEqual(optimum(values) - values.length * bidStep);
  }
});

test('a lot is not sold below its reserve price', () => {
  const lot = { price: 2, winner: undefined };
  auction(new Map([['bidder', [{ value: 1.9, lots: [lot] }]]]));
  expect(lot.winner).toBeUndefined();
});
