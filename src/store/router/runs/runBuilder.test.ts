import { expect, test } from 'vitest';
import { pendingOf } from '../pending.ts';
import { RunBuilder } from './runBuilder.ts';

test('TX-23: eventual writes that were acknowledged share no run, and so no timeout, with other calls', () => {
  const routes = { get: () => ({ hint: { isFull: false }, answeredMs: 0 }) };
  const joins = (...acknowledged) => {
    const builder = new RunBuilder(routes, 0);
    return acknowledged.map((isAcknowledged) => {
      const call = { command: { kind: 'delete', keys: ['a'] }, isEventual: true, isAcknowledged };
      return builder.add(pendingOf(call, new Uint8Array(0), false, 4_000), { cell: 'one' });
    });
  };

  expect(joins(true, true, undefined)).toEqual([true, true, false]);
  expect(joins(undefined, undefined, true)).toEqual([true, true, false]);
});

test.each([
  ['combine', 'intersection', false],
  ['combineScores', 'difference', false],
  ['combine', 'union', true],
])('%s as %s over two cells joins a run: %s', (kind, how, isJoined) => {
  const routes = {
    get: () => ({ hint: { isFull: false }, answeredMs: 0 }),
    cellAt: (key) => (key < 'm' ? 'one' : 'two'),
    spans: () => [
      { cell: 'one', range: { from: '', to: 'm' } },
      { cell: 'two', range: { from: 'm', to: undefined } },
    ],
  };
  const command = { kind, how, keys: ['a', 'z'], weights: [1, 1], aggregate: 'sum' };
  const pending = pendingOf({ command }, new Uint8Array(0), true, 4_000);

  expect(new RunBuilder(routes, 0).add(pending, 'many cells')).toBe(isJoined);
  expect(new RunBuilder(routes, 0).add(pending, { cell: 'one' })).toBe(true);
});
