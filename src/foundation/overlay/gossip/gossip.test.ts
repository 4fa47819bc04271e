import { expect, test } from 'vitest';
import { GossipCluster, type Gossiper } from '../../../../test/fixtures/rigs/gossipCluster.ts';
import { gapBetween } from './loadEstimate.ts';
import { roundTripMs } from './vivaldi.ts';

/** Each peer reports the gap to its predecessor, and a load. */
function report(cluster: GossipCluster, loadOf: (gossiper: Gossiper, i: number) => number): void {
  const order = [...cluster.alive].sort((a, b) => (a.self.id < b.self.id ? -1 : 1));
  for (const [i, one] of order.entries()) {
    const before = order.at(i - 1)!.self.id;
    one.report!.tell({ gap: gapBetween(before, one.self.id), load: loadOf(one, i) });
  }
}

const last = (gossiper: Gossiper) => gossiper.estimates.filter(({ isSettled }) => isSettled).at(-1)!;

test('samples fill up, contain different peers, and drop dead ones', () => {
  const cluster = new GossipCluster(1);
  cluster.grow(100);
  cluster.universe.runFor(30_000);
  for (const { sample, self } of cluster.all) {
    expect(sample.length).toBeGreaterThan(14);
    expect(new Set(sample.map(({ id }) => id)).size).toBe(sample.length);
    expect(sample.map(({ id }) => id)).not.toContain(self.id);
  }
  const known = new Map<string, number>();
  for (const { sample } of cluster.all) for (const { id } of sample) known.set(id, (known.get(id) ?? 0) + 1);
  expect(known.size).toBe(100);
  expect(Math.max(...known.values())).toBeLessThan(50);

  for (const { host } of cluster.all.slice(0, 50)) host.crash();
  cluster.universe.runFor(60_000);
  const dead = new Set(cluster.all.slice(0, 50).map(({ self }) => self.id));
  for (const { sample } of cluster.alive) {
    expect(sample.filter(({ id }) => dead.has(id))).toEqual([]);
    expect(sample.length).toBeGreaterThan(10);
  }
  expect(cluster.universe.faults).toEqual([]);
});

test('all peers know the number of peers and the mean, deviation, extremes and histogram of their loads', () => {
  const cluster = new GossipCluster(2);
  cluster.grow(200);
  report(cluster, (_, i) => i);
  cluster.universe.runFor(70_000);
  const squares = Array.from({ length: 200 }, (_, i) => (i - 99.5) ** 2);
  const deviation = Math.sqrt(squares.reduce((sum, one) => sum + one, 0) / 200);
  for (const gossiper of cluster.all) {
    const { peers, load } = last(gossiper);
    expect(peers / 200).toBeCloseTo(1, 2);
    expect(load.mean / 99.5).toBeCloseTo(1, 2);
    expect(load.deviation / deviation).toBeCloseTo(1, 2);
    expect([load.least, load.most]).toEqual([0, 199]);
    // One peer has load 0, three have 1 to 3, twelve have 4 to 15, and so on.
    for (const [i, part] of [1, 3, 12, 48, 136].entries()) expect(load.histogram[i]! * 200).toBeCloseTo(part, 0);
  }
});

test('after half of the peers died, the others know the new number in the next epoch', () => {
  const cluster = new GossipCluster(3);
  cluster.grow(200);
  report(cluster, () => 1);
  cluster.universe.runFor(40_000);
  for (const { host } of cluster.all.slice(0, 100)) host.crash();
  report(cluster, () => 1);
  cluster.universe.runFor(75_000);
  for (const gossiper of cluster.alive) expect(last(gossiper).peers / 100).toBeCloseTo(1, 1);
});

test('a peer that joins during an epoch takes part from the next one on', () => {
  const cluster = new GossipCluster(4);
  cluster.grow(50);
  report(cluster, () => 10);
  cluster.universe.runFor(45_000);
  const late = cluster.add([cluster.all[0]!.self]);
  cluster.universe.runFor(10_000);
  expect(late.estimates).toEqual([]);
  report(cluster, () => 10);
  cluster.universe.runFor(70_000);
  expect(last(late).peers / 51).toBeCloseTo(1, 2);
});

test('lost frames do not change the mean (GOS-1)', () => {
  const cluster = new GossipCluster(5, { lossProbability: 0.1, duplicateProbability: 0.05, tailMs: 50 });
  cluster.grow(100);
  report(cluster, (_, i) => (i === 0 ? 1_000_000 : 0));
  // If one frame in ten is lost, some peers see a settled estimate only in the third epoch.
  cluster.universe.runFor(150_000);
  // One peer holds the whole load. Whatever it gave away and was lost would be missing in the mean.
  for (const gossiper of cluster.all) expect(last(gossiper).load.mean / 10_000).toBeCloseTo(1, 1);
});

test('peers find their neighbours on the ring, starting with one contact each', () => {
  const cluster = new GossipCluster(6);
  cluster.grow(150);
  cluster.universe.runFor(30_000);
  const order = [...cluster.all].sort((a, b) => (a.self.id < b.self.id ? -1 : 1));
  for (const [i, { arrived }] of order.entries()) {
    expect(arrived?.behind[0]?.id).toBe(order[(i + 1) % 150]!.self.id);
    expect(arrived?.before[0]?.id).toBe(order.at(i - 1)!.self.id);
  }
});

test('coordinates predict round trips that were never measured', () => {
  const places = Array.from({ length: 60 }, (_, i) => ({ x: (i % 10) * 20, y: Math.floor(i / 10) * 20 }));
  const wayMs = (a: number, b: number): number => {
    const from = places[a]!;
    const to = places[b]!;
    return (Math.hypot(from.x - to.x, from.y - to.y) + 10) / 2;
  };
  const cluster = new GossipCluster(7, { latency: (from, to) => wayMs(from.index, to.index) });
  cluster.grow(60);
  cluster.universe.runFor(240_000);
  const errors: number[] = [];
  for (const [i, one] of cluster.all.entries()) {
    for (const [j, other] of cluster.all.entries()) {
      if (i === j) continue;
      const foretoldMs = roundTripMs(one.located!.coordinate, other.located!.coordinate);
      errors.push(Math.abs(foretoldMs - 2 * wayMs(i, j)) / (2 * wayMs(i, j)));
    }
  }
  errors.sort((a, b) => a - b);
  expect(errors[errors.length >> 1]).toBeLessThan(0.1);
});
