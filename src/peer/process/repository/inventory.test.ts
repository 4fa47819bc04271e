import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/rigs/appCluster.ts';
import { newChecks, partStates } from './inventory.ts';

function inventoryWith(repository) {
  const cluster = new AppCluster('a');
  cluster.deploy({ services: [{ ...web, keep: 'data' }] });
  const report = { kind: 'peer', databases: {}, folders: { x: { repository } } };

  return { apps: [cluster.app], data: [{ kind: 'folder', name: 'shop.web', id: 'x' }, report], streams: [] };
}

test('a folder that has moved keeps its verified backup, but not that of a former repository', () => {
  const verified = { fullMs: 5, check: { atMs: 6, series: '5' } };
  const parts = newChecks(inventoryWith(verified), { openedMs: 1 });

  expect(partStates(inventoryWith({}), { parts }).at(-1)).toMatchObject(verified);
  expect(newChecks(inventoryWith(verified), { parts })).toEqual({});
  expect(newChecks(inventoryWith(verified), { openedMs: 7 })).toEqual({});
});
