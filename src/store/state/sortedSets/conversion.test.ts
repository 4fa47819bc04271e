import { expect, test } from 'vitest';
import { elementRows, membersOf, namesFrom, query, zadd } from '../../../../test/fixtures/store/collectionCommands.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import { conversionWorkMax } from '../limits.ts';

const names = namesFrom(0, 1.5 * conversionWorkMax);

function orderRowCount(cell: LoggedState): number {
  cell.restart();
  return elementRows(cell).filter((row) => /^p\w\0\0o/.test(row)).length;
}

/** Applies the empty batches that an idle leader proposes, and checks that each does limited work. */
function idle(cell: LoggedState): void {
  for (let step = 0; step < 6 && cell.state.nextExpiryMs() !== undefined; step++) {
    const before = orderRowCount(cell);
    cell.timeMs = cell.state.nextExpiryMs()!;
    cell.apply([]);
    expect(before - orderRowCount(cell)).toBeLessThanOrEqual(conversionWorkMax);
  }
}

test('sorted sets that nothing writes are converted in steps, also in both parts of a split', () => {
  const cell = new LoggedState();
  for (const key of ['a', 'z']) cell.run(zadd(key, names));
  cell.raise(levelFor.largeCollections);
  cell.split('2', 'm');
  idle(cell);
  expect(orderRowCount(cell)).toBe(names.length);

  const upper = new LoggedState(cell.storage, { cell: '2', range: { from: 'm', to: undefined }, index: cell.index });
  idle(upper);
  expect(orderRowCount(upper)).toBe(0);
  expect(upper.state.nextExpiryMs()).toBeUndefined();
  expect(upper.read(query('z', 'sortedSet', { kind: 'rank', name: 'n700', isDown: false }))).toMatchObject({
    rank: 700,
  });
});

test('a cell that is raised by a merge is converted', () => {
  const cell = new LoggedState();
  cell.run(zadd('z', ['one']));
  cell.split('2', 'm');
  cell.checkpoint();

  const upper = new LoggedState(cell.storage, { cell: '2', range: { from: 'm', to: undefined }, index: cell.index });
  cell.raise(levelFor.largeCollections).absorb(upper);
  idle(cell);
  expect(orderRowCount(cell)).toBe(0);
});

test('rows of a vote from before the raise are converted after its outcome', () => {
  const cell = new LoggedState();
  cell.run(zadd('b', ['one']));
  const settle = cell.prepare([zadd('a', ['new']), zadd('b', ['two'])]);
  cell.raise(levelFor.largeCollections);
  idle(cell);
  expect(orderRowCount(cell)).toBe(1);

  settle(true);
  idle(cell);
  expect(orderRowCount(cell)).toBe(0);
  expect(membersOf(cell, 'b', 'sortedSet')).toEqual(['one', 'two']);
});
