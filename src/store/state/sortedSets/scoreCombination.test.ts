import { expect, test } from 'vitest';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import type { Key } from '../../../foundation/base/index.ts';
import type { Aggregate, Combination } from '../../command/index.ts';
import { scoreIn } from './member.ts';

test('many sorted sets are combined in the given order, each with its weight', () => {
  const cell = new LoggedState();
  const scores: Record<Key, number> = { a: 0.1, b: 0.2, c: 0.3, d: Infinity };
  for (const [key, score] of Object.entries(scores)) {
    const members = [
      { name: 'all', score },
      { name: `only ${key}`, score },
    ];
    const plainly = { when: 'always', than: 'any', increments: false, countsChanged: false } as const;
    cell.run({ kind: 'collectionEdit', key, of: 'sortedSet', does: { kind: 'score', members, ...plainly } });
  }
  const combined = (keys: Key[], weights: number[], how: Combination, aggregate: Aggregate = 'sum') => {
    const answer = cell.read({ kind: 'combineScores', keys, weights, how, aggregate });
    if (typeof answer === 'string' || answer.kind !== 'elements') throw new Error('there is no list of elements');
    return Object.fromEntries(answer.elements.map(({ name, value }) => [name, scoreIn(value)]));
  };
  // Sums of floats depend on their order.
  expect(0.1 + 0.2 + 0.3).not.toBe(0.3 + 0.2 + 0.1);
  expect(combined(['a', 'b', 'c'], [], 'intersection')).toEqual({ all: 0.1 + 0.2 + 0.3 });
  expect(combined(['c', 'b', 'a'], [], 'union')).toMatchObject({ all: 0.3 + 0.2 + 0.1, 'only a': 0.1 });
  expect(combined(['a', 'b', 'a'], [1, 2, 3], 'intersection', 'greatest')).toEqual({ all: 0.4 });
  expect(combined(['d', 'd', 'a'], [1, -1, 1], 'union')).toMatchObject({ all: 0.1, 'only d': 0 });
  expect(combined(['a', 'b', 'b', 'none'], [], 'difference')).toEqual({ 'only a': 0.1 });
  expect(combined([], [], 'union')).toEqual({});
});
