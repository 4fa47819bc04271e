import { expect, test } from 'vitest';
import { AppCluster } from '../../../../test/fixtures/rigs/appCluster.ts';
import { releaseOf } from '../app.ts';
import { orderFor } from '../order.ts';
import { rollbackTargetOf } from './rollbackTarget.ts';

/** Returns the time that the instances get for their files. */
function deploy(cluster: AppCluster, files: string): number {
  cluster.deploy({ files });
  cluster.run(30);

  return orderFor('a', [cluster], cluster.hosts, new Set()).assignments[0].filesMs;
}

test('other files get a later time, also by a wrong clock and by a rollback, and the same files keep theirs', () => {
  const cluster = new AppCluster('a');
  const firstMs = deploy(cluster, 'one');
  expect([firstMs > 0, deploy(cluster, 'one')]).toEqual([true, firstMs]);

  cluster.clockErrorMs = -3_600_000;
  const secondMs = deploy(cluster, 'two');
  expect(secondMs).toBeGreaterThanOrEqual(firstMs + 1_000);

  const { app, to } = rollbackTargetOf(cluster.app, { target: releaseOf(cluster.app, 2), by: 'ann', nowMs: 0 });
  expect(releaseOf(app, to).filesMs).toBeGreaterThanOrEqual(secondMs + 1_000);
});
