import { expect, test } from 'vitest';
import { LoggedState } from '../../../test/fixtures/store/loggedState.ts';
import { levelFor } from '../../foundation/base/index.ts';
import { prefixOfDatabase } from '../command/index.ts';
import { storePrefixOf } from '../records/index.ts';
import { storeFencesMax } from './limits.ts';

const [blog, shop] = ['blog.cache', 'shop.cache'].map(storePrefixOf);
const newCell = () => new LoggedState().raise(levelFor.storeEpochs);
const fence = (cell, prefix, storeEpoch) => cell.run({ kind: 'fenceStore', at: cell.range.from, prefix, storeEpoch });

function accepts(cell, key, storeEpoch): boolean {
  cell.storeEpoch = storeEpoch;
  const [{ kind }] = cell.apply([{ sequence: cell.sequence++, command: { kind: 'delete', keys: [key] } }]);

  return kind !== 'fenced';
}

test('TX-33: a fence refuses the earlier epochs of its store in all databases, and nothing else', () => {
  const cell = newCell();
  fence(cell, shop, 5);
  fence(cell, shop, 3);
  cell.restart();

  for (const key of [`${shop}a:b`, `${prefixOfDatabase(3)}${shop}a`])
    expect([4, 5, undefined].map((epoch) => accepts(cell, key, epoch))).toEqual([false, true, true]);

  for (const key of [`${blog}a`, 'a']) expect(accepts(cell, key, 4)).toBe(true);
});

test('the outcome of a fenced operation is that it never happened', () => {
  const cell = newCell();
  fence(cell, shop, 5);
  const { session, sequence } = cell;
  accepts(cell, `${shop}a`, 4);

  expect(cell.run({ kind: 'resolve', session, sequence })).toMatchObject({ state: 'never' });
});

test('TX-33: both parts of a split keep the fences, and a merge keeps the higher ones', () => {
  const lower = newCell();
  fence(lower, shop, 5);
  lower.split('upper', `${shop}m`);
  lower.storage.settle();

  const range = { from: `${shop}m`, to: undefined };
  const upper = new LoggedState(lower.storage, { cell: 'upper', range, index: lower.index });
  expect([accepts(lower, `${shop}a`, 4), accepts(upper, `${shop}z`, 4)]).toEqual([false, false]);

  expect(fence(lower, blog, 9)).toEqual({ kind: 'arranged', upTo: range.from });
  fence(upper, shop, 7);
  lower.absorb(upper);
  expect([accepts(lower, `${blog}a`, 8), accepts(lower, `${shop}z`, 6)]).toEqual([false, false]);
});

test('a cell with too many fences removes that of the oldest restore', () => {
  const cell = newCell();
  const prefixAt = (epoch) => storePrefixOf(`app${epoch}.cache`);
  for (let epoch = storeFencesMax + 1; epoch > 0; epoch--) fence(cell, prefixAt(epoch), epoch);

  expect([1, 2].map((epoch) => accepts(cell, prefixAt(epoch), 0))).toEqual([true, false]);
});
