import { expect, test } from 'vitest';
import { RingCluster } from '../../../../test/fixtures/rigs/ringCluster.ts';
import { keyOfBytes } from '../../base/index.ts';
import type { Found } from './index.ts';

test('peers that join one after the other form one ring, and no key ever has two holders', () => {
  const cluster = new RingCluster(1);
  for (let i = 0; i < 60; i++) {
    cluster.grow(1);
    expect(cluster.overlaps()).toBe(0);
  }
  cluster.universe.runFor(1_000);
  expect(cluster.misplaced()).toEqual([]);
  expect(cluster.universe.faults).toEqual([]);
});

test('peers that join at the same time form one ring too', () => {
  const cluster = new RingCluster(2);
  cluster.grow(1);
  for (let i = 0; i < 40; i++) cluster.add(cluster.residents[0]!.host);
  for (let i = 0; i < 200; i++) {
    cluster.universe.runFor(50);
    expect(cluster.overlaps()).toBe(0);
  }
  expect(cluster.misplaced()).toEqual([]);
});

test('every key is found from every peer, in about log4 N hops', () => {
  const cluster = new RingCluster(3);
  cluster.grow(128);
  cluster.universe.runFor(12_000);
  const order = cluster.inOrder();
  const answers: { key: string; found: Found }[] = [];
  for (const from of order) {
    const key = keyOfBytes(Uint8Array.from({ length: 8 }, () => cluster.universe.random.below(256)));
    cluster.find(from, key, (found) => answers.push({ key, found }));
  }
  cluster.universe.runFor(1_000);
  expect(answers).toHaveLength(128);
  let hops = 0;
  for (const { key, found } of answers) {
    const holder = order.find(({ self }) => self.id >= key) ?? order[0]!;
    if (found.kind === 'lost') throw new Error('a key was not found');
    expect(found.owner.id).toBe(holder.self.id);
    hops += found.hops;
  }
  // log4(128) is 3.5. On average three quarters of these are needed, and the last hop.
  expect(hops / 128).toBeLessThan(4);
});

test('the ring closes around crashed peers, even if several neighbours crash at once', () => {
  const cluster = new RingCluster(4);
  cluster.grow(50);
  cluster.universe.runFor(5_000);
  const order = cluster.inOrder();
  for (const i of [3, 4, 5, 6, 20, 33, 34, 49]) order[i]!.host.crash();
  cluster.universe.runFor(20_000);
  expect(cluster.alive).toHaveLength(42);
  expect(cluster.misplaced()).toEqual([]);
  expect(cluster.overlaps()).toBe(0);
});

test('if one pair in ten cannot communicate, peers are on branches, no key has two holders, and keys are found', () => {
  const cluster = new RingCluster(5);
  cluster.grow(1);
  for (let i = 1; i < 100; i++) {
    cluster.addBadlyConnected(0.9);
    cluster.universe.runFor(100);
    expect(cluster.overlaps()).toBe(0);
  }
  cluster.universe.runFor(20_000);
  expect(cluster.overlaps()).toBe(0);
  const branches = cluster.branches();
  expect(branches.length).toBeGreaterThan(2);
  expect(branches.length).toBeLessThan(20);
  expect(findsRight(cluster)).toBe(100);
});

/** Each peer looks up the position of a peer that it can reach. Returns how many find the holder. */
function findsRight(cluster: RingCluster): number {
  const { random, network } = cluster.universe;
  let right = 0;
  for (const from of cluster.residents) {
    const reachable = cluster.residents.filter(({ host }) => !network.isCut(from.host, host));
    const { self } = random.pick(reachable);
    cluster.find(from, self.id, (found) => {
      if (found.kind === 'found' && found.owner.id === self.id) right++;
    });
  }
  cluster.universe.runFor(15_000);
  return right;
}
