import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';

const gigabyte = 2 ** 30;
const database = {
  ...web,
  name: 'db',
  kind: 'store',
  engine: 'postgres',
  command: '',
  path: '',
  instances: { min: 0, max: 0 },
};

/** `state.home` is the peer that reports the primary of the database. */
function deployed(count, state, more = []) {
  const cluster = new AppCluster('abc');
  cluster.amend = (peer, report) => ({
    ...report,
    databases: peer === state.home ? ['shop.db'] : [],
    machineMemory: { totalBytes: 8 * gigabyte, availableBytes: peer === state.full ? gigabyte : 6 * gigabyte },
  });
  cluster.deploy({ services: [{ ...web, instances: { min: count, max: count } }, database, ...more] });

  return cluster;
}

test('a new application waits for its database, and its instances begin there and stay spread', () => {
  const state = {};
  const cluster = deployed(2, state);
  expect(cluster.steps(2)).toEqual(['']);

  state.home = 'c';
  cluster.run(10);
  expect(cluster.steps(200)).toEqual(['1cv1 2av1']);
});

test('it waits only a few seconds for peers that report no databases', () => {
  expect(deployed(1, {}).steps(10)).toEqual(['', '1av1']);
});

test('after a failover an instance follows the data, and the old one serves until then', () => {
  const state = { home: 'a' };
  const cluster = deployed(1, state);
  cluster.run(10);

  state.home = 'b';
  expect(cluster.steps(25)).toEqual(['1av1']);

  const ready = new Set();
  cluster.run(200, () => ready.add(cluster.stage.ready('shop', 'web')));
  expect([cluster.shown, Math.min(...ready)]).toEqual(['2bv1', 1]);
});

test('a worker is not interrupted for that', () => {
  const state = { home: 'a' };
  const cluster = deployed(3, state, [{ ...web, name: 'worker', path: '', instances: { min: 1, max: 1 } }]);
  cluster.run(10);

  state.home = 'b';
  expect(cluster.steps(200)).toEqual(['1av1 2bv1 3cv1 worker.4av1']);
});

test('memory comes first', () => {
  const cluster = deployed(1, { home: 'c', full: 'c' });
  cluster.run(5);

  expect(cluster.steps(200)).toEqual(['1av1']);
});

test('services with new folders begin on one peer', () => {
  const keeper = (name) => ({ ...web, name, keep: 'data', instances: { min: 1, max: 1 } });
  const cluster = new AppCluster('abc');
  cluster.deploy({ services: [keeper('web'), keeper('files')] });
  cluster.run(5);

  expect(cluster.shown).toBe('1av1 files.2av1');
});
