import { expect, test } from 'vitest';
import { RingCluster } from '../../../../../test/fixtures/rigs/ringCluster.ts';
import type { Found } from '../index.ts';

/** Looks up positions of living peers. Returns how many were found at their holders, and the maximum number of hops. */
function lookUp(cluster: RingCluster, count: number): { right: number; hopsMost: number } {
  const { random } = cluster.universe;
  const result = { right: 0, hopsMost: 0 };
  for (let i = 0; i < count; i++) {
    const { self } = random.pick(cluster.alive);
    cluster.find(random.pick(cluster.alive), self.id, (found: Found) => {
      if (found.kind !== 'found' || found.owner.id !== self.id) return;
      result.right++;
      result.hopsMost = Math.max(result.hopsMost, found.hops);
    });
  }
  cluster.universe.runFor(3_000);
  return result;
}

function estimate(cluster: RingCluster, peers: number): void {
  for (const { setPeersEstimated } of cluster.alive) setPeersEstimated!(peers);
}

test('a few peers all know each other, so every key is one hop away', () => {
  const cluster = new RingCluster(12);
  cluster.grow(80);
  estimate(cluster, 80);
  cluster.universe.runFor(15_000);
  expect(lookUp(cluster, 200)).toEqual({ right: 200, hopsMost: 1 });
});

test('all peers learn who joined and left, and views stay correct', () => {
  const cluster = new RingCluster(13);
  cluster.grow(40);
  estimate(cluster, 40);
  cluster.universe.runFor(15_000);
  const { random } = cluster.universe;
  for (let i = 0; i < 12; i++) {
    random.pick(cluster.alive).host.crash();
    cluster.add(random.pick(cluster.alive).host).setPeersEstimated!(40);
    cluster.universe.runFor(3_000);
  }
  // Events that were lost with crashed peers are found by comparing views.
  cluster.universe.runFor(900_000);
  expect(lookUp(cluster, 200)).toEqual({ right: 200, hopsMost: 1 });
});

test('no lookup fails during a change from pointers to full views and back', () => {
  const cluster = new RingCluster(14);
  cluster.grow(40);
  cluster.universe.runFor(10_000);
  for (const peers of [40, 20_000, 40, 0]) {
    estimate(cluster, peers);
    for (let i = 0; i < 12; i++) expect(lookUp(cluster, 40).right).toBe(40);
  }
});
