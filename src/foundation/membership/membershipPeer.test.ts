import { describe, expect, test } from 'vitest';
import { OverlayCluster as Cluster } from '../../../test/fixtures/rigs/overlayCluster.ts';
import { hintsMax } from './limits.ts';

const allAlive = ['a:alive', 'b:alive', 'c:alive'];

function three(seed: number): Cluster {
  const cluster = new Cluster(seed);
  cluster.add('a');
  cluster.add('b', ['a']);
  cluster.add('c', ['b', 'a']);
  cluster.universe.runFor(5_000);
  return cluster;
}

describe('joining', () => {
  test('three peers that start at once find each other through any of them', () => {
    const cluster = three(1);
    for (const host of ['a', 'b', 'c']) expect(cluster.opinion(host)).toEqual(allAlive);
    expect(new Set(['a', 'b', 'c'].map((host) => cluster.of(host).systemId)).size).toBe(1);
  });

  test('a peer whose contact is not running yet reports it, never creates a system, and joins when the contact starts', () => {
    const cluster = new Cluster(2);
    cluster.add('b', ['a']);
    cluster.universe.runFor(20_000);
    expect(cluster.of('b').systemId).toBeUndefined();
    expect(cluster.of('b').trouble[0]?.reason).toContain('no peer of a system answers at a:7000');
    cluster.add('a');
    cluster.universe.runFor(5_000);
    expect(cluster.opinion('b')).toEqual(['a:alive', 'b:alive']);
  });

  test('a second peer with the same name is refused for good, and the message says what to do', () => {
    const cluster = three(3);
    cluster.add('d', ['a'], 'b');
    cluster.universe.runFor(3_000);
    expect(cluster.of('d').trouble).toEqual([
      { reason: expect.stringContaining('with another --name'), isFinal: true },
    ]);
    expect(cluster.of('d').systemId).toBeUndefined();
  });

  test('two members that got the same name during a partition both keep it', () => {
    const cluster = three(13);
    const [a, b, c] = ['a', 'b', 'c'].map((name) => cluster.host(name));
    cluster.universe.network.partition([[a!, c!], [b!]]);
    cluster.universe.runFor(15_000);
    cluster.add('d', ['a'], 'b');
    cluster.universe.runFor(3_000);
    cluster.universe.network.heal();
    cluster.universe.runFor(15_000);
    b!.restart();
    cluster.universe.runFor(10_000);
    expect(cluster.of('b').trouble).toEqual([]);
    for (const host of ['a', 'b', 'c', 'd'])
      expect(cluster.opinion(host)).toEqual(['a:alive', 'b:alive', 'b:alive', 'c:alive']);
  });

  test('a copy of a volume that is started beside the original stops, and the original continues', () => {
    const cluster = three(14);
    cluster.clone('b', 'd');
    cluster.universe.runFor(1_000);
    expect(cluster.of('d').trouble.at(-1)).toEqual(
      expect.objectContaining({ reason: expect.stringContaining('that of the peer at b:7000'), isFinal: true }),
    );
    cluster.host('d').kill();
    cluster.universe.runFor(10_000);
    expect(cluster.of('b').trouble).toEqual([]);
    for (const host of ['a', 'b', 'c']) expect(cluster.opinion(host)).toEqual(allAlive);
  });

  test('a peer that was moved can join at its new address', () => {
    const cluster = three(15);
    cluster.host('b').kill();
    cluster.clone('b', 'd');
    cluster.universe.runFor(20_000);
    expect(cluster.of('d').trouble.filter(({ isFinal }) => isFinal)).toEqual([]);
    for (const host of ['a', 'c', 'd']) expect(cluster.opinion(host)).toEqual(allAlive);
  });

  test('a peer that has left remembers it even if no other peer does', () => {
    const cluster = three(16);
    cluster.of('c').leave!.tell();
    cluster.universe.runFor(1_000);
    for (const host of ['a', 'b', 'c']) cluster.host(host).kill();
    cluster.host('c').start();
    cluster.universe.runFor(1_000);
    expect(cluster.of('c').trouble).toEqual([
      { reason: expect.stringContaining('has left this system'), isFinal: true },
    ]);
  });

  test("a refusal of somebody who had the address before is nobody else's", () => {
    const cluster = three(12);
    const { systemId } = cluster.of('a');
    const before = cluster.of('c').view!.peers.find(({ name }) => name === 'c')!.id;
    cluster.of('c').leave!.tell();
    cluster.universe.runFor(1_000);
    cluster.host('c').restart({ isWiped: true });
    cluster.universe.runFor(5_000);
    const after = cluster.of('c').view!.peers.find(({ name, status }) => name === 'c' && status === 'alive')!.id;
    expect(after).not.toBe(before);
    const refusal = { kind: 'refuse', reason: 'you have left', isFinal: true } as const;
    for (const peer of [before, after]) cluster.say('c', systemId!, { ...refusal, peer });
    cluster.universe.runFor(1_000);
    expect(cluster.of('c').trouble).toEqual([expect.objectContaining({ peer: after, reason: 'you have left' })]);
    expect(cluster.opinion('a')).toEqual(['a:alive', 'b:alive', 'c:alive', 'c:left']);
  });

  test('SYS-1: two systems never mix, even if a peer is told to join a member of the other after it created its own', () => {
    const cluster = three(4);
    const lone = cluster.add('d');
    cluster.universe.runFor(1_000);
    lone.kill();
    lone.start();
    cluster.universe.runFor(5_000);
    expect(cluster.of('d').systemId).not.toBe(cluster.of('a').systemId);
    expect(cluster.opinion('a')).toEqual(allAlive);
  });

  test('a peer with a known folder rejoins its system without contacts', () => {
    const cluster = three(5);
    const { systemId } = cluster.of('b');
    for (const host of cluster.universe.hosts.values()) host.crash();
    for (const host of cluster.universe.hosts.values()) host.start();
    cluster.universe.runFor(8_000);
    expect(cluster.of('b').systemId).toBe(systemId);
    for (const host of ['a', 'b', 'c']) expect(cluster.opinion(host)).toEqual(allAlive);
  });
});

test('a peer that had joined a moment before it lost its power remembers whom to call', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const cluster = new Cluster(seed);
    cluster.add('a');
    cluster.universe.runFor(5_300);
    const contacts = ['a'];
    cluster.add('b', contacts);
    cluster.universe.runFor(5_000, () => cluster.of('b').systemId !== undefined);
    for (const host of cluster.universe.hosts.values()) host.crash();
    contacts.pop();
    cluster.host('b').start();
    cluster.universe.runFor(100);
    expect(cluster.opinion('b')).toEqual(['a:alive', 'b:alive']);
  }
});

describe('liveness', () => {
  test('a crashed peer is suspected, then dead, and alive again after its restart', () => {
    const cluster = three(6);
    const b = cluster.universe.hosts.get('b')!;
    b.crash();
    cluster.universe.runFor(10_000);
    expect(cluster.opinion('a')).toEqual(['a:alive', 'b:dead', 'c:alive']);
    b.start();
    cluster.universe.runFor(5_000);
    for (const host of ['a', 'b', 'c']) expect(cluster.opinion(host)).toEqual(allAlive);
  });

  test('a peer that is paused for two seconds is not removed', () => {
    const cluster = three(7);
    cluster.universe.hosts.get('c')!.stall(2_000);
    for (let i = 0; i < 100; i++) {
      cluster.universe.runFor(100);
      expect(cluster.opinion('a')).not.toContain('c:dead');
    }
    expect(cluster.opinion('a')).toEqual(allAlive);
  });

  test('if a link is cut in one direction, indirect probes still reach the peer', () => {
    const cluster = three(8);
    const a = cluster.universe.hosts.get('a')!;
    const b = cluster.universe.hosts.get('b')!;
    cluster.universe.network.cutOneWay(a, b);
    cluster.universe.runFor(20_000);
    expect(cluster.opinion('c')).toEqual(allAlive);
    expect(cluster.opinion('a')).not.toContain('b:dead');
  });

  test('two sides of a partition mark each other dead and find each other again', () => {
    const cluster = three(9);
    const [a, b, c] = [...cluster.universe.hosts.values()];
    cluster.universe.network.partition([[a!], [b!, c!]]);
    cluster.universe.runFor(15_000);
    expect(cluster.opinion('a')).toEqual(['a:alive', 'b:dead', 'c:dead']);
    expect(cluster.opinion('b')).toEqual(['a:dead', 'b:alive', 'c:alive']);
    cluster.universe.network.heal();
    cluster.universe.runFor(15_000);
    for (const host of ['a', 'b', 'c']) expect(cluster.opinion(host)).toEqual(allAlive);
  });

  test('a peer that leaves is gone for good, and all peers know it', () => {
    const cluster = three(10);
    cluster.of('c').leave!.tell();
    cluster.universe.runFor(1_000);
    expect(cluster.opinion('a')).toEqual(['a:alive', 'b:alive', 'c:left']);
    expect(cluster.opinion('b')).toEqual(['a:alive', 'b:alive', 'c:left']);
  });
});

test('a published fact reaches all peers, the newest version wins, and peers that join later receive it', () => {
  const cluster = three(11);
  cluster.of('a').publish!.tell({ topic: 'cell/1', version: 7 });
  cluster.of('b').publish!.tell({ topic: 'cell/1', version: 6 });
  cluster.universe.runFor(3_000);
  cluster.add('d', ['c']);
  cluster.universe.runFor(3_000);
  for (const host of ['a', 'b', 'c', 'd']) expect(cluster.of(host).hints.get('cell/1')).toBe(7);
});

test('facts that all peers removed make room for others, and a peer that was isolated meanwhile brings none back', () => {
  const cluster = three(17);
  const [a, b, c] = ['a', 'b', 'c'].map((name) => cluster.host(name));
  for (let i = 0; i < hintsMax; i++) {
    cluster.of('a').publish!.tell({ topic: `cell/${i}`, version: 1 });
    cluster.universe.runFor(5);
  }
  cluster.universe.runFor(5_000);
  cluster.universe.network.partition([[a!, b!], [c!]]);
  for (const name of ['a', 'b']) cluster.of(name).forget!.tell('cell/7');
  cluster.universe.runFor(15_000);
  cluster.universe.network.heal();
  cluster.universe.runFor(15_000);
  cluster.of('c').forget!.tell('cell/7');
  cluster.universe.runFor(5_000);
  cluster.of('a').publish!.tell({ topic: 'cell/new', version: 1 });
  cluster.universe.runFor(5_000);
  for (const name of ['a', 'b', 'c']) expect(cluster.of(name).hints.get('cell/new')).toBe(1);
});
