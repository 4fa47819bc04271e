import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { hasFinishedRound } from '../../../management/httpApi/index.ts';
import { newStates, partStates } from './inventory.ts';

function inventoryWith(repository) {
  const cluster = new AppCluster('a');
  cluster.deploy({ services: [{ ...web, keep: 'data' }] });
  const report = { kind: 'peer', databases: {}, folders: { x: { repository } } };

  return { apps: [cluster.app], data: [{ kind: 'folder', name: 'shop.web', id: 'x' }, report], streams: [] };
}

test('a folder that has moved keeps its verified backup, but not that of a former repository', () => {
  const verified = { fullMs: 5, check: { atMs: 6, series: '5' } };
  const parts = newStates(inventoryWith(verified), { openedMs: 1 });

  expect(partStates(inventoryWith({}), { parts }).at(-1)).toMatchObject(verified);
  expect(newStates(inventoryWith(verified), { parts })).toEqual({});
  expect(newStates(inventoryWith(verified), { openedMs: 7 })).toEqual({});
});

test('a folder that moves keeps the date of its last backup, also if that has had no test restore', () => {
  const check = { atMs: 6, series: '5' };
  const inventory = inventoryWith({ fullMs: 9, round: 2, check });
  const parts = newStates(inventory, { dueMs: 2, parts: { x: { fullMs: 5, check } } });

  expect(partStates(inventoryWith(undefined), { parts }).at(-1)).toMatchObject({ fullMs: 9, check });
  expect(newStates(inventory, { dueMs: 2, parts })).toEqual({});
});

test('only a backup of the round itself finishes it, whatever its date (BACKUP-7)', () => {
  const inventory = inventoryWith({ fullMs: 9_000, round: 1, check: { atMs: 6, series: '9000' } });
  const part = partStates(inventory, {}).at(-1);

  expect([1, 2].map((dueMs) => hasFinishedRound(part, dueMs))).toEqual([true, false]);
  expect([1, 2].map((dueMs) => Object.keys(newStates(inventory, { dueMs, openedMs: 7 })))).toEqual([['x'], []]);
});

test('a round does not wait for a test restore that waits for the budget', () => {
  const inventory = inventoryWith({ fullMs: 7, round: 2, check: { atMs: 6, series: '5' } });
  const record = { dueMs: 2, trials: { x: { round: 1, paidRunMs: 10 ** 9 } } };
  const hasFinished = (stored) => hasFinishedRound(partStates(inventory, stored).at(-1), 2);

  expect([record, { ...record, requestedRound: 2 }].map(hasFinished)).toEqual([true, false]);
});
