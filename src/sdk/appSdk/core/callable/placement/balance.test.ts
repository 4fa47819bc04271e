import { expect, test } from 'vitest';
import { Random } from '../../../../../foundation/base/index.ts';
import { rangeOf } from '../keys.ts';
import { Balance } from './balance.ts';
import { allRanges } from './ringView.ts';

const instances = ['a', 'b', 'c', 'd'];

/** Lets each instance relieve itself until none does. Returns the highest ratio and the number of decisions. */
function settle(loads) {
  const owners = allRanges.map((range) => instances[range % 3]);
  const balance = () => new Balance(instances, owners, loads);

  for (let decisions = 0; decisions < 100; decisions++) {
    const plans = instances.map((one) =>
      balance().relieve(
        one,
        instances.filter((other) => other !== one),
      ),
    );
    const moves = plans.find(({ size }) => size > 0);
    if (moves === undefined)
      return { decisions, owners, ratio: Math.max(...instances.map((one) => balance().ratioOf(one))) };
    for (const [range, owner] of moves) owners[range] = owner;
  }

  throw new Error('the ranges keep moving');
}

test.each([30, 300, 10_000])('a fourth instance evens out the skewed load of %i names in a few decisions', (names) => {
  for (let seed = 0; seed < 30; seed++) {
    const random = new Random(seed);
    const loads = allRanges.map(() => 0);
    for (let rank = 0; rank < names; rank++) loads[rangeOf(`name ${random.fraction()}`)] += 10_000 / (rank + 4);

    const { ratio, decisions } = settle(loads);
    expect(ratio).toBeLessThan(1.2);
    expect(decisions).toBeLessThan(8);
  }
});

test('idle ranges are shared by number, and a single busy range stays where it is', () => {
  expect(settle(allRanges.map(() => 0)).ratio).toBeLessThan(1.12);
  expect(settle(allRanges.map((range) => (range === 0 ? 1e6 : 0))).owners[0]).toBe('a');
});

test('the ranges of names stay as they are, because keys contain them', () => {
  expect(['', 'lobby', 'küche', '😀'].map(rangeOf)).toEqual([11, 116, 1, 38]);
});
