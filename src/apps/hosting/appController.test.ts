import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../test/fixtures/rigs/appCluster.ts';
import { MemoryLedger } from './memory/ledger.ts';
import { orderFor } from './order.ts';
import { place } from './placement.ts';

function running(peers: string, instances: number): AppCluster {
  const cluster = new AppCluster(peers);
  cluster.deploy({ services: [{ ...web, instances: { min: instances, max: instances } }], files: 'hash' } as object);
  cluster.run(10);
  return cluster;
}

test('the first instances wait for a second peer whose runner starts slowly', () => {
  const cluster = new AppCluster('abc');
  for (const peer of 'bc') cluster.hush(peer, true);
  cluster.deploy({ services: [{ ...web, instances: { min: 2, max: 2 } }] });
  cluster.run(10);
  expect(cluster.placed.instances).toEqual([]);

  cluster.hush('b', false);
  cluster.run(10);
  expect(cluster.placed.instances.map(({ id, peer }) => `${id} ${peer}`)).toEqual(['web.1 a', 'web.2 b']);
});

test('nothing is replaced while most peers are silent at once, and return one after the other', () => {
  const cluster = running('abcde', 5);
  const before = cluster.shown;
  for (let round = 0; round < 4; round++) {
    for (const peer of 'bcde') cluster.suspect(peer, true);
    cluster.run(25);
    for (const peer of 'bcde') {
      cluster.suspect(peer, false);
      cluster.run(3);
    }
  }
  expect(cluster.shown).toBe(before);
});

test('peers that stay silent lose their instances after all, and a minority does at once', () => {
  const cluster = running('abcde', 5);
  const peers = () => new Set(cluster.placed.instances.map(({ peer }) => peer));
  cluster.kill('e');
  cluster.run(2);
  expect(peers()).toEqual(new Set('abcd'));
  for (const peer of 'bcd') cluster.kill(peer);
  cluster.run(65);
  expect([peers(), cluster.stage.ready('shop', 'web')]).toEqual([new Set('a'), 5]);
});

test('two peers without an instance install the release in advance, and such a peer takes over', () => {
  const { app, placed, hosts, nowMs } = running('abcdef', 2);
  const standby = hosts.filter(({ peer }) => orderFor(peer, [{ app, placed }], hosts, new Set()).standby?.length === 1);
  expect(standby.map(({ instances }) => instances.length)).toEqual([0, 0]);
  const left = hosts.slice(1).map((host) => (host.peer === 'f' ? { ...host, installed: ['hash'] } : host));
  const seen = { nowMs, app, placed, hosts: left, memory: new MemoryLedger([], left) };
  const next = place({ ...seen, goneMs: () => 0, hasFailed: () => false, mayBalance: false });
  expect(next.instances.map(({ peer }) => peer)).toEqual(['b', 'f']);
});
