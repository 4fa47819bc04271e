import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { withRestartOf } from './restarts.ts';

const one = { min: 1, max: 1 };

function deployed(): AppCluster {
  const cluster = new AppCluster('abc');
  const worker = { ...web, name: 'worker', path: '', instances: one };
  cluster.deploy({ services: [{ ...web, instances: one }, worker, { ...web, name: 'cache', kind: 'store' }] });
  cluster.run(10);

  return cluster;
}

test('a restart replaces the instances of one service, and that of the application all', () => {
  const cluster = deployed();
  const idsAfter = (app: AppCluster['app']): string[] => {
    cluster.app = app;
    cluster.run(30);
    return cluster.placed.instances.map(({ id }) => id).sort();
  };

  expect(idsAfter(withRestartOf(cluster.app, 'worker'))).toEqual(['web.1', 'worker.3']);
  expect(idsAfter(withRestartOf(cluster.app, 'web'))).toEqual(['web.4', 'worker.3']);
  expect(idsAfter({ ...cluster.app, restarts: 1 })).toEqual(['web.5', 'worker.6']);
});

test.each(['nope', 'cache', 'constructor'])('%s cannot restart', (service) => {
  expect(() => withRestartOf(deployed().app, service)).toThrow('There are web, worker');
});
