import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Key, keyAfter, prefixRange, type Range } from '../../../foundation/base/index.ts';
import { demandKeysMin } from '../limits.ts';
import { SplitPoint, type SplitPointFound } from './splitPoint.ts';

const keys = Array.from({ length: 1_000 }, (_, i) => `k${String(i).padStart(3, '0')}`);

/** Commands with these keys, one each, in an order in which the load stays where it is. */
function commandsOf(keys: readonly Key[]): Range[] {
  const mixed = [0, 1].flatMap((half) => keys.filter((_, i) => i % 2 === half));
  return mixed.map((key) => ({ from: key, to: keyAfter(key) }));
}

function keyOf(found: SplitPointFound): Key {
  if (!('at' in found)) throw new Error(found.reason);
  return found.at;
}

function middleOf(sizes: readonly (readonly [Key, number])[], slice = 100): SplitPoint {
  const splitPoint = new SplitPoint(sizes.reduce((sum, [, bytes]) => sum + bytes, 0));
  for (let i = 0; i < sizes.length; i += slice) splitPoint.add(sizes.slice(i, i + slice));
  return splitPoint;
}

test('with little load the split point halves the bytes', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 100 }), { minLength: 200, maxLength: 1_000 }), (bytes) => {
      const sizes = bytes.map((size, i) => [keys[i]!, size] as const);
      const key = keyOf(middleOf(sizes).best([], false));
      const total = bytes.reduce((sum, size) => sum + size, 0);
      const below = sizes.reduce((sum, [one, size]) => (one < key ? sum + size : sum), 0);
      expect(Math.abs(below / total - 0.5)).toBeLessThan(0.03);
    }),
  );
});

test('with much load at one end the split point moves there', () => {
  const sizes = keys.map((key) => [key, 10] as const);
  const demand = commandsOf(keys.slice(0, 200));
  const key = keyOf(middleOf(sizes).best(demand, false));
  expect(key > 'k090' && key < 'k500').toBe(true);
});

test('a single hot key does not cause a split for load', () => {
  const sizes = keys.map((key) => [key, 10] as const);
  const hot = commandsOf(Array.from({ length: demandKeysMin }, () => 'k700'));
  expect(middleOf(sizes).best(hot, true)).toEqual({ reason: 'oneKey' });
  const two = commandsOf([...hot.map(() => 'k700'), ...hot.map(() => 'k900')]);
  expect(keyOf(middleOf(sizes).best(two, true)) > 'k700').toBe(true);
});

test('keys that many commands use together are not separated because of load', () => {
  const sizes = keys.map((key) => [key, 10] as const);
  const single = commandsOf(keys.filter((_, i) => i % 5 === 0));
  const pairs = keys.filter((_, i) => i % 20 === 0).map((from) => ({ from, to: 'k999' }));
  expect(middleOf(sizes).best([...single, ...pairs], true)).toEqual({ reason: 'together' });
  expect(keyOf(middleOf(sizes).best(single, true)) > 'k400').toBe(true);
});

test('few commands are no reason for a split', () => {
  const sizes = keys.map((key) => [key, 10] as const);
  expect(middleOf(sizes).best(commandsOf(keys.slice(0, 10)), true)).toEqual({ reason: 'tooFewCommands' });
});

test('a cell with a single key cannot be split', () => {
  expect(middleOf([['a', 1_000]]).best([], false)).toEqual({ reason: 'tooFewKeys' });
  expect(middleOf([]).best([], false)).toEqual({ reason: 'tooFewKeys' });
  expect(
    middleOf([
      ['a', 1_000],
      ['b', 1],
    ]).best([], false),
  ).toEqual({ at: 'b' });
});

test('appended keys do not cause a split for load, because the load would stay in the upper part', () => {
  const appended = keys.map((key) => ({ from: key, to: keyAfter(key) }));
  expect(middleOf(keys.map((key) => [key, 10] as const)).best(appended, true)).toEqual({ reason: 'moving' });
});

test.each([
  {
    spans: [
      { from: 'k', to: 'k333' },
      { from: 'k333', to: 'l' },
    ],
    ceilingBytes: 10_000,
    found: { at: 'k333' },
  },
  { spans: [{ from: 'k020', to: 'l' }], ceilingBytes: 10_000, found: { reason: 'together' } },
  { spans: [prefixRange('k'), { from: 'k4', to: 'k7' }], ceilingBytes: 9_999, found: { at: 'k4' } },
])(
  'a split by size cuts no keys of scripts below the ceiling, and few above (SCRIPT-8): $found',
  ({ spans, ceilingBytes, found }) => {
    const splitPoint = new SplitPoint(10_000, spans);
    splitPoint.add(keys.map((key) => [key, 10]));

    expect(splitPoint.best([], false, ceilingBytes)).toEqual(found);
  },
);
