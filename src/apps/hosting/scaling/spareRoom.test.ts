import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { unplaceableWithout } from './spareRoom.ts';

test.for([
  [2, []],
  [1, ['blog.web']],
  [0, ['shop.web', 'blog.web']],
])('if the other peer has room for %i instances, %j cannot move', ([room, expected]) => {
  const cluster = new AppCluster('ab');
  cluster.deploy();
  cluster.run(5);

  const apps = ['shop', 'blog'].map((name) => ({ app: { ...cluster.app, name }, placed: cluster.placed }));
  const hosts = cluster.hosts.map((host) => ({ ...host, freeBytes: room * web.memoryBytes }));

  expect(unplaceableWithout('a', apps, hosts)).toEqual(expected);
});
