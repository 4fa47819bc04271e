import { expect, test } from 'vitest';
import { RingCluster } from '../../../../test/fixtures/rigs/ringCluster.ts';
import type { Contact } from './contact.ts';
import { Merging } from './merging.ts';
import type { RingMessage } from './messages.ts';
import { RelaxedRing } from './relaxedRing.ts';
import { Suspects } from './suspects.ts';

function at(id: string): Contact {
  return { id, address: `${id}:1` };
}

/** A peer with neighbours in a ring of its own, and the messages that it sends. */
function peer(before: string, self: string, behind: string, fanOut = 1) {
  const said: { readonly to: string; readonly message: RingMessage }[] = [];
  const effects = {
    send: (to: string, message: RingMessage) => void said.push({ to: to.slice(0, 1), message }),
    nowMs: () => 0,
    silentMs: 1_000,
    unheardMs: 20_000,
    moved: () => undefined,
    after: () => ({ cancel: () => undefined }),
    fraction: () => 0,
    pointers: () => [],
    isSuspected: () => false,
    miss: () => undefined,
  };
  const ring = new RelaxedRing(at(self), new Suspects(at(self), effects.nowMs), effects);
  ring.neighbours.follow(at(behind), []);
  ring.neighbours.takePredecessor(at(before));
  return { ring, merging: new Merging(ring, effects, { fanOut }), said };
}

test('the merge point moves on: both neighbours are searched with unchanged pointers, before a peer is adopted', () => {
  const { ring, merging, said } = peer('a', 'h', 'z');
  // k says that h belongs between c and k. Both are searched in the ring of h, and k is adopted.
  merging.receive({ kind: 'tryMerge', self: at('k'), predecessor: at('c'), successor: at('k'), successors: [] }, 'k:1');
  expect(said.filter(({ message }) => message.kind === 'tryMerge')).toMatchObject([
    { to: 'k', message: { predecessor: at('h'), successor: at('z') } },
    { to: 'c', message: { predecessor: at('a'), successor: at('h') } },
  ]);
  expect(ring.neighbours.successor).toEqual(at('k'));
});

test('a peer that is only mentioned is not adopted', () => {
  const { ring, merging } = peer('a', 'h', 'z');
  merging.receive({ kind: 'tryMerge', self: at('k'), predecessor: at('c'), successor: at('k'), successors: [] }, 'k:1');
  expect(ring.neighbours.predecessor).toEqual(at('a'));
});

test('a joining peer is not merged: it asks its future successor for a position and follows no peer', () => {
  const { ring, merging, said } = peer('a', 'h', 'z');
  ring.neighbours.beNowhere();
  merging.receive({ kind: 'tryMerge', self: at('k'), predecessor: at('c'), successor: at('k'), successors: [] }, 'k:1');
  merging.receive({ kind: 'tryMerge', self: at('c'), predecessor: at('c'), successor: at('k'), successors: [] }, 'c:1');
  ring.receive({ kind: 'adopted', self: at('m'), successors: [] }, 'm:1');
  expect(said.map(({ to, message }) => `${message.kind} ${to}`)).toEqual(['join k']);
  expect([ring.neighbours.predecessor, ring.neighbours.successor]).toEqual([undefined, undefined]);
});

test('waiting peers of other rings are searched once, and recent messages are not repeated', () => {
  const { merging, said } = peer('a', 'h', 'z');
  for (const stranger of ['c', 'k', 'k', 'k']) merging.detect(at(stranger));
  expect(merging.waiting).toBe(1);
  const { length } = said;
  merging.receive({ kind: 'seekSeam', stranger: at('c'), fanOut: 1, hops: 0 }, 'q:1');
  expect(said).toHaveLength(length);
});

test('a false alarm ends soon and leaves nothing waiting', () => {
  const { merging, said } = peer('a', 'h', 'z', 3);
  merging.detect(at('z'));
  merging.detect(at('a'));
  merging.receive({ kind: 'seekSeam', stranger: at('h'), fanOut: 3, hops: 2 }, 'q:1');
  expect(said.map(({ message }) => message.kind)).toEqual(['seekSeam']);
});

test('a peer at the address of a lost one is not mistaken for it', () => {
  const { merging, said } = peer('a', 'h', 'z');
  merging.knownPeers.lose({ id: 'k', address: 'host:1' });
  merging.heed({ kind: 'askPointer', doublings: 1, index: 1 }, 'host:1');
  expect(said).toMatchObject([{ message: { kind: 'ping' } }]);
  merging.heed({ kind: 'pong', self: { id: 'n', address: 'host:1' }, beside: [] }, 'host:1');
  // It may be in another ring itself, so its position is searched. That of the lost peer is not.
  expect(said.flatMap(({ message }) => (message.kind === 'tryMerge' ? [message.successor.id] : []))).toEqual(['z']);
  expect(merging.knownPeers.lostAt('host:1')).toBeUndefined();
});

/** Divides the peers of a ring into several groups, by the order in which they joined. */
function split(cluster: RingCluster, parts: number) {
  return Array.from({ length: parts }, (_, part) =>
    cluster.residents.filter((_one, i) => i % parts === part).map(({ host }) => host),
  );
}

test('a partitioned ring becomes two rings, and one ring again after the network heals', () => {
  const cluster = new RingCluster(11);
  cluster.grow(40);
  cluster.universe.runFor(5_000);
  cluster.universe.network.partition(split(cluster, 2));
  cluster.universe.runFor(40_000);
  expect(cluster.misplaced().length).toBeGreaterThan(10);
  cluster.universe.network.heal();
  cluster.universe.runFor(20_000);
  expect(cluster.misplaced()).toEqual([]);
  expect(cluster.overlaps()).toBe(0);
});

test('four rings become one, even if peers join and crash meanwhile', () => {
  const cluster = new RingCluster(12);
  cluster.grow(48);
  cluster.universe.runFor(5_000);
  cluster.universe.network.partition(split(cluster, 4));
  cluster.universe.runFor(40_000);
  cluster.universe.network.heal();
  for (let i = 0; i < 5; i++) {
    cluster.universe.random.pick(cluster.alive).host.crash();
    cluster.add(cluster.universe.random.pick(cluster.alive).host);
    cluster.universe.runFor(500);
  }
  cluster.universe.runFor(30_000);
  expect(cluster.misplaced()).toEqual([]);
  expect(cluster.overlaps()).toBe(0);
});
