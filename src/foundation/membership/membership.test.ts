import { describe, expect, test } from 'vitest';
import { OverlayCluster } from '../../../test/fixtures/rigs/overlayCluster.ts';

function cluster(seed: number, peers: number): OverlayCluster {
  const made = new OverlayCluster(seed);
  made.grow(peers);
  return made;
}

/** The number of views that each peer has published so far. */
function marks(of: OverlayCluster): Map<string, number> {
  return new Map(of.names.map((name) => [name, of.of(name).views.length]));
}

describe('a removal', () => {
  test('MEM-9: peers that crash together leave in one view change, the same for all', () => {
    const made = cluster(1, 30);
    const before = marks(made);
    const crashed = ['p3', 'p11', 'p17', 'p28'];
    for (const name of crashed) made.host(name).crash();
    made.universe.runFor(10_000);
    for (const name of made.names.filter((other) => !crashed.includes(other))) {
      expect(made.deathsSeen(name, before.get(name)!)).toEqual(['', 'p11 p17 p28 p3']);
      expect(made.of(name).view!.number).toBe(1);
    }
    expect(made.universe.faults).toEqual([]);
  });

  test('an observer and its subject crash together, and no decision waits for either', () => {
    const made = cluster(2, 5);
    for (const name of ['p1', 'p4']) made.host(name).crash();
    made.universe.runFor(8_000);
    for (const name of ['p0', 'p2', 'p3']) {
      expect(made.deadTo(name)).toEqual(['p1', 'p4']);
      expect(made.of(name).view!.number).toBe(1);
    }
  });

  test('MEM-3: a removed peer that still runs begins a new generation and is present again', () => {
    const made = cluster(3, 7);
    const { network } = made.universe;
    const generationOf = (): number => made.of('p0').view!.peers.find(({ name }) => name === 'p6')!.generation;
    const first = generationOf();
    network.partition([[made.host('p6')], made.names.slice(0, 6).map((name) => made.host(name))]);
    made.universe.runFor(8_000);
    expect(made.deadTo('p0')).toEqual(['p6']);
    network.heal();
    made.universe.runFor(8_000);
    for (const name of made.names) expect(made.deadTo(name)).toEqual([]);
    expect(generationOf()).not.toBe(first);
  });

  test('the side without a quorum marks the others dead locally: no view is agreed there', () => {
    const made = cluster(4, 5);
    const hosts = made.names.map((name) => made.host(name));
    made.universe.network.partition([hosts.slice(0, 2), hosts.slice(2)]);
    made.universe.runFor(12_000);
    expect([made.deadTo('p0'), made.of('p0').view!.number]).toEqual([['p2', 'p3', 'p4'], 0]);
    expect([made.deadTo('p4'), made.of('p4').view!.number]).toEqual([['p0', 'p1'], 1]);
    made.universe.network.heal();
    made.universe.runFor(12_000);
    for (const name of made.names) expect([made.deadTo(name), made.of(name).view!.number]).toEqual([[], 1]);
  });
});

describe('MEM-6: no peer is removed', () => {
  test('after a pause of two seconds of any of twenty peers; it is suspected meanwhile, and not afterwards', () => {
    const made = cluster(5, 20);
    for (const name of ['p0', 'p7', 'p19']) {
      const suspected = made.of('p3').views.length;
      made.host(name).stall(2_000);
      made.universe.runFor(6_000);
      const since = made.of('p3').views.slice(suspected);
      expect(since.some(({ peers }) => peers.some((peer) => peer.name === name && peer.status === 'suspected'))).toBe(
        true,
      );
      expect(made.opinion('p3').every((opinion) => opinion.endsWith(':alive'))).toBe(true);
    }
    for (const name of made.names) expect(made.of(name).view!.number).toBe(0);
  });

  test('because of a peer that receives nothing: that peer is removed, though it takes all others for gone', () => {
    for (const peers of [3, 5, 20]) {
      const made = cluster(6, peers);
      const deaf = made.host('p1');
      for (const name of made.names) if (name !== 'p1') made.universe.network.cutOneWay(made.host(name), deaf);
      made.universe.runFor(30_000);
      for (const name of made.names) if (name !== 'p1') expect(made.deadTo(name)).toEqual(['p1']);
      expect(made.universe.faults).toEqual([]);
    }
  });

  test('because one of its links is broken', () => {
    const made = cluster(7, 8);
    made.universe.network.cut(made.host('p2'), made.host('p5'));
    made.universe.runFor(40_000);
    for (const name of made.names) expect(made.opinion(name).every((opinion) => opinion.endsWith(':alive'))).toBe(true);
  });
});

test('a peer that no other peer hears is removed, though it hears all of them', () => {
  const made = cluster(8, 6);
  for (const name of made.names) if (name !== 'p4') made.universe.network.cutOneWay(made.host('p4'), made.host(name));
  made.universe.runFor(10_000);
  for (const name of made.names) if (name !== 'p4') expect(made.deadTo(name)).toEqual(['p4']);
});

test('a crash is suspected within a second', () => {
  const made = cluster(9, 12);
  made.host('p5').crash();
  made.universe.runFor(1_000);
  for (const name of made.names) if (name !== 'p5') expect(made.opinion(name)).toContain('p5:suspected');
});

describe('MEM-2, MEM-10: all running peers count each other as present', () => {
  test('though some marked a dead observer as dead locally and others did not, so that their observers differ', () => {
    const made = cluster(27, 5);
    const [p0, p1, p2, p3, p4] = made.names.map((name) => made.host(name));
    p1!.crash();
    made.universe.network.partition([
      [p0!, p2!],
      [p3!, p4!],
    ]);
    made.universe.runFor(2_500);
    p2!.crash();
    made.universe.runFor(3_000);
    made.universe.network.heal();
    made.universe.runFor(60_000);
    for (const name of ['p0', 'p3', 'p4']) {
      expect(made.opinion(name)).toEqual(['p0:alive', 'p1:dead', 'p2:dead', 'p3:alive', 'p4:alive']);
    }
  });
});

describe('MEM-11: a crashed peer is reported dead', () => {
  test.each([
    [5, 4],
    [12, 9],
    [40, 20],
    [40, 39],
  ])('within 30 s when of %i peers %i crash at once', (peers, crashes) => {
    const made = cluster(peers + crashes, peers);
    const crashed = made.names.slice(-crashes);
    for (const name of crashed) made.host(name).crash();
    made.universe.runFor(30_000);
    for (const name of made.names.slice(0, -crashes)) expect(made.deadTo(name)).toEqual(crashed.toSorted());
    expect(made.universe.faults).toEqual([]);
  });

  test.each([
    [6, 2_000, 'restarts'],
    [6, 3_000, 'is replaced'],
    [8, 1_000, 'restarts'],
    [20, 2_500, 'is replaced'],
    [20, 500, 'restarts'],
  ])('within 5 s among %i peers, while every %i ms another one crashes and %s', (peers, everyMs, then) => {
    const made = cluster(peers + everyMs, peers);
    const unstable = made.names.slice(3);
    const churnFor = (ms: number): void => {
      for (let left = ms; left > 0; left -= everyMs) {
        const crashed = unstable.shift()!;
        made.host(crashed).crash();
        made.universe.runFor(Math.min(left, everyMs));
        const next = then === 'restarts' ? crashed : `p${made.names.length}`;
        if (next === crashed) made.host(crashed).start();
        else made.add(next, ['p0']);
        unstable.push(next);
      }
    };
    churnFor(6_000);
    made.host('p2').crash();
    churnFor(5_000);
    for (const name of ['p0', 'p1']) expect(made.deadTo(name).filter((dead) => /^p[012]$/.test(dead))).toEqual(['p2']);
    expect(made.universe.faults).toEqual([]);
  });
});
