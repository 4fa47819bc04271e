import { expect, test } from 'vitest';
import { OverlayCluster } from '../../../../test/fixtures/rigs/overlayCluster.ts';

test('a dead peer does not make all peers of a large system compare their views with all their contacts', () => {
  const cluster = new OverlayCluster(1);
  const { universe } = cluster;
  const names = Array.from({ length: 24 }, (_, i) => `p${i}`);
  for (const name of names) cluster.add(name, name === 'p0' ? [] : names);
  const framesIn = (ms: number): number => {
    const before = universe.network.framesSent;
    universe.runFor(ms);
    return universe.network.framesSent - before;
  };
  framesIn(15_000);
  const usual = framesIn(6_000);
  cluster.host('p5').crash();
  framesIn(15_000);
  expect(cluster.deadTo('p1')).toEqual(['p5']);
  expect(framesIn(6_000) / usual).toBeLessThan(1.2);
});
