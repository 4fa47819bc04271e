import { describe, expect, test } from 'vitest';
import { seen, seenCell, seenPeer } from '../../../../test/fixtures/rigs/seenSystem.ts';
import { whyNot } from '../explanation.ts';
import { decide, type Loop } from '../loop.ts';
import type { PeerSnapshot, Snapshot } from '../snapshot.ts';
import { copiesLoop } from './copies.ts';
import { diskLoop } from './disk.ts';
import { checkLoops, loops } from './index.ts';
import { leadLoop } from './lead.ts';
import { loginLoop } from './login.ts';
import { memberLoop } from './member.ts';
import { mergeLoop } from './merge.ts';
import { slowPeerLoop } from './slowPeer.ts';
import { splitLoop } from './split.ts';
import { turnsLoop } from './turns.ts';

/** Returns the action of a loop in a few words, or the reasons that held it back. */
function done(loop: unknown, snapshot: Snapshot): string {
  const { proposal, held } = decide(loop as Loop, snapshot);
  if (proposal === undefined) return [...held.keys()].join();
  const { kind, ...action } = proposal.action;
  return [kind, ...Object.values(action)].join(' ');
}

const balanced = [seenPeer('a', 0.5), seenPeer('b', 0.45), seenPeer('c', 0.5)];
const uneven = [seenPeer('a', 0.9), seenPeer('b', 0.4), seenPeer('c', 0.2)];
const cells = [seenCell('1', 'abc', 0.3), seenCell('2', 'abc', 0.3), seenCell('3', 'abc', 0.3)];

describe('leaders', () => {
  test('go from a busy peer to the one with the least load', () => {
    expect(done(leadLoop, seen(uneven, cells))).toBe('lead 1 a c');
    expect(done(leadLoop, seen(balanced, cells))).toBe('balanced');
  });

  test('stay where the load would only change its place', () => {
    expect(done(leadLoop, seen(uneven, [seenCell('1', 'abc', 0.9)]))).toBe('targetHigher');
    // A system of one cell: its followers have nearly half of the work, so that the leader would only trade places with one.
    const one = [seenPeer('a', 0.27), seenPeer('b', 0.12), seenPeer('c', 0.13)];
    const cell = seenCell('1', 'abc', 0.24);
    const load = { ...cell.load, leadShare: 0.5 };
    expect(done(leadLoop, seen(one, [{ ...cell, load }]))).toBe('targetHigher');
  });

  test('stay until the load was too high for three ticks, and while a peer was away a moment ago', () => {
    expect(done(leadLoop, seen(uneven, cells, { memory: { highTicks: 2 } }))).toBe('tooShort');
    expect(done(leadLoop, seen([...uneven.slice(0, 2), { ...uneven[2]!, awayAgoMs: 100_000 }], cells))).toBe('trouble');
  });

  test('wait only in the cells of a peer that was away, and not for the end of its crash loop', () => {
    const two = [seenCell('1', 'abd', 0.3), seenCell('2', 'abc', 0.3)];
    const beside = (past: Partial<PeerSnapshot>, held: typeof two) =>
      done(leadLoop, seen([...uneven, seenPeer('d', 0, { awayAgoMs: 5_000, ...past })], held));
    expect(beside({}, two)).toBe('lead 2 a c');
    expect(beside({}, two.slice(0, 1))).toBe('trouble');
    expect(beside({ unsteadyForMs: 300_000 }, two.slice(0, 1))).toBe('lead 1 a b');
  });

  test('do not go to a peer whose disk was slow a moment ago', () => {
    const peers = uneven.map((peer) => (peer.id === 'c' ? { ...peer, slowAgoMs: 60_000 } : peer));
    expect(done(leadLoop, seen(peers, cells))).toBe('lead 1 a b');
  });

  test('leave a slow disk even if the same transfer did not lower the load', () => {
    const restrictions = ['b', 'c'].map((to) => ({ action: `lead a ${to}`, from: '', to: undefined, untilMs: 1 }));
    expect(done(leadLoop, seen(uneven, cells, { memory: { restrictions } }))).toBe('unhelpful');
    const slow = [seenPeer('a', { slow: 0.1, syncMs: 50 }), ...uneven.slice(1)];
    expect(done(slowPeerLoop, seen(slow, cells, { memory: { restrictions } }))).toBe('lead 1 a c');
  });

  test('stay on peers that share their cores with the others, unless a core is free', () => {
    const [a, b, c] = uneven.map((peer) => ({ ...peer, host: 'one' }));
    expect(done(leadLoop, seen([a!, b!, c!], cells))).toBe('noCoreFree');
    const large = [a!, b!, c!].map((peer) => ({ ...peer, load: { ...peer.load!, cores: 8 } }));
    expect(done(leadLoop, seen(large, cells))).toBe('lead 1 a c');
  });

  test('do not go back to the peer that gave them a moment ago, unless this one is overloaded', () => {
    const given = cells.map(({ cell }) => JSON.stringify({ kind: 'lead', cell, from: 'a', to: 'c' }));
    const returnsUntilMs = new Map(given.map((name) => [name, Number.POSITIVE_INFINITY]));
    const calmer = [seenPeer('a', 0.6), seenPeer('b', 0.3), seenPeer('c', 0.1)];
    expect(done(leadLoop, seen(calmer, cells))).toBe('lead 1 a c');
    expect(done(leadLoop, seen(calmer, cells, { memory: { returnsUntilMs } }))).not.toContain('a c');
    expect(done(leadLoop, seen(uneven, cells, { memory: { returnsUntilMs } }))).toBe('lead 1 a c');
  });

  test('leave a peer whose disk is much slower than the others, whatever its load', () => {
    const slow = [seenPeer('a', { slow: 0.1, syncMs: 50 }), seenPeer('b', 0.4), seenPeer('c', 0.2)];
    expect(done(slowPeerLoop, seen(slow, cells))).toBe('lead 1 a c');
    const all = slow.map((peer) => ({ ...peer, load: { ...peer.load!, syncMs: 50 } }));
    expect(done(slowPeerLoop, seen(all, cells))).toBe('healthyDisk');
  });
});

test('an explanation also names a peer that has not reported its load yet', () => {
  const peers = [
    seenPeer('a', 0.9),
    seenPeer('b', 0, { load: undefined }),
    seenPeer('c', 0, { isAlive: false, load: undefined }),
  ];
  const led = seen(peers, cells);
  const followed = seen(peers, [seenCell('1', 'a', 0.3, { isLedHere: false })]);
  for (const [kind, snapshot] of [
    ['lead', led],
    ['move', followed],
    ['split', led],
    ['merge', led],
  ] as const) {
    expect(whyNot({ kind, cell: '1', peer: '' }, snapshot).length).toBeGreaterThan(0);
  }
  expect(whyNot({ kind: 'lead', cell: '1', peer: 'b' }, led).join()).toContain(
    'the peer has not reported its load lately',
  );
});

describe('copies', () => {
  const followed = ['1', '2', '3'].map((cell) => seenCell(cell, 'abc', 0.01, { isLedHere: false }));

  test('go to a newcomer, whatever the load is', () => {
    const peers = [seenPeer('a', 0.02), seenPeer('b', 0.02), seenPeer('c', 0.02), seenPeer('d', { copies: 0 })];
    expect(done(memberLoop, seen(peers, followed))).toBe('move 1 a d');
  });

  test('do not go back to a peer that has fewer because it has more load', () => {
    const b = seenPeer('b', { copies: 1, slow: 0.3, fast: 0.3 });
    const two = followed.map((cell) => ({ ...cell, members: ['a', 'c', 'd'] }));
    const at = (load: number) => seen([seenPeer('a', load), b, seenPeer('c', 0.3), seenPeer('d', 0.3)], two);
    expect(done(memberLoop, at(0.3))).toBe('move 1 a b');
    expect(done(memberLoop, at(0.2))).toBe('balanced');
  });

  test('do not go where the members would share a machine', () => {
    const d = seenPeer('d', { copies: 0 }, { host: 'b' });
    expect(done(memberLoop, seen([seenPeer('a', 0), seenPeer('b', 0), seenPeer('c', 0), d], followed))).toBe('domains');
  });

  test('leave a disk that is nearly full, for one with room', () => {
    const peers = [
      seenPeer('a', { diskUsed: 0.95 }),
      seenPeer('b', 0),
      seenPeer('c', 0),
      seenPeer('d', { diskUsed: 0.9 }),
    ];
    const relieving = { memory: { isRelieving: true } };
    expect(done(diskLoop, seen([...peers, seenPeer('e', 0)], followed, relieving))).toBe('move 1 a e');
    expect(done(diskLoop, seen(peers, followed, relieving))).toBe('diskFull');
  });

  test('are five from five peers on, while the disks have room', () => {
    const five = ['a', 'b', 'c', 'd', 'e'].map((id) => seenPeer(id, 0));
    const manager = { replicas: 3, returns: new Map(), bands: new Map() };
    expect(done(copiesLoop, seen(five, cells, { manager }))).toBe('copies 5');
    expect(done(copiesLoop, seen(five.slice(1), cells, { manager }))).toBe('enough');
    const threads = ['a', 'a/2', 'b', 'b/2', 'c'].map((id) => seenPeer(id, 0));
    expect(done(copiesLoop, seen(threads, cells, { manager }))).toBe('enough');
    const [first, ...others] = five;
    const full = { ...first!, load: { ...first!.load!, diskUsed: 0.85 } };
    expect(done(copiesLoop, seen([full, ...others], cells, { manager }))).toBe('enough');
  });

  test('AUTO-4: are reduced only after minutes of a full disk, and only if too few other peers have room', () => {
    const four = ['a', 'b', 'c', 'd'].map((id) => seenPeer(id, 0));
    const manager = { replicas: 5, returns: new Map(), bands: new Map() };
    const beside = (...more: PeerSnapshot[]) => done(copiesLoop, seen([...four, ...more], cells, { manager }));
    expect(beside(seenPeer('e', 0, { load: undefined }))).toBe('enough');
    expect(beside(seenPeer('e', { diskUsed: 0, diskFreeBytes: 0 }))).toBe('enough');
    expect(beside(seenPeer('e', { diskUsed: 0.85 }, { fullForMs: 60_000 }))).toBe('enough');
    const full = seenPeer('e', { diskUsed: 0.85 }, { fullForMs: 300_000 });
    expect(beside(full)).toBe('copies 3');
    expect(beside(full, seenPeer('f', 0))).toBe('enough');
  });

  test('do not go to a disk that was not measured', () => {
    const peers = [...balanced, seenPeer('d', { copies: 0, diskUsed: 0, diskFreeBytes: 0 })];
    expect(done(memberLoop, seen(peers, followed))).toBe('unknownDisk');
  });

  test('of cells with one member are moved by their leader, one after another', () => {
    const peers = uneven.map((peer) => ({ ...peer, load: { ...peer.load!, copies: 3 } }));
    const single = cells.map((cell) => ({ ...cell, members: ['a'] }));
    expect(done(memberLoop, seen(peers, single))).toBe('move 1 a c');
    expect(done(memberLoop, seen(peers, single, { memory: { movedMs: 9_990_000 } }))).toBe('pauses');
  });

  test('do not move for load that a peer has only because another one has just died', () => {
    const peers = uneven.map((peer) => ({ ...peer, load: { ...peer.load!, copies: 3 } }));
    const single = cells.map((cell) => ({ ...cell, members: ['a'] }));
    expect(done(memberLoop, seen(peers, single, { memory: { lostPeers: 1 } }))).toContain('unsettled');
  });

  test('go to a newcomer while one other peer is lost, but not while several are', () => {
    const peers = [...balanced, seenPeer('d', { copies: 0 })];
    expect(done(memberLoop, seen(peers, followed, { memory: { lostPeers: 1 } }))).toBe('move 1 a d');
    expect(done(memberLoop, seen(peers, followed, { memory: { lostPeers: 2 } }))).toBe('unsettled');
  });

  test('do not go to a peer that gave some of their keys away a moment ago, under whatever name', () => {
    const peers = [...balanced, seenPeer('d', { copies: 0 })];
    const restrictions = [{ action: 'move d', from: '1a', to: '3', untilMs: 1 }];
    expect(done(memberLoop, seen(peers, followed, { memory: { restrictions } }))).toBe('move 3 a d');
  });
});

describe('cells', () => {
  const large = seenCell('1', 'abc', 0.1, { bytes: 300 * 2 ** 20 });

  test('are split when they are large, and for their load only on an overloaded peer', () => {
    expect(done(splitLoop, seen(balanced, [large]))).toBe('split 1 bytes');
    expect(done(splitLoop, seen(balanced, [seenCell('1', 'abc', 0.5)]))).toBe('small,calm');
    expect(done(splitLoop, seen(uneven, [seenCell('1', 'abc', 0.8)]))).toBe('split 1 load');
  });

  test('are not split for load where that did not help, under whatever name', () => {
    const restrictions = [{ action: 'split', from: '0', to: undefined, untilMs: 1 }];
    expect(done(splitLoop, seen(uneven, [seenCell('1', 'abc', 0.8)], { memory: { restrictions } }))).toBe(
      'small,unhelpful',
    );
    expect(done(splitLoop, seen(balanced, [large], { memory: { restrictions } }))).toBe('split 1 bytes');
  });

  test('are merged when both were small and calm for long', () => {
    const below = { cell: '0', bytes: 2 ** 20 };
    const upper = seenCell('1', 'abc', 0.01, { below });
    const lower = seenCell('0', 'abc', 0.01);
    expect(done(mergeLoop, seen(balanced, [lower, upper]))).toBe('merge 1 0');
    expect(done(mergeLoop, seen(balanced, [seenCell('0', 'abc', 0.4), upper]))).toBe('noNeighbour,loaded');
    const young = { ...upper, load: { ...upper.load, knownMs: 60_000 } };
    expect(done(mergeLoop, seen(balanced, [lower, young]))).toBe('noNeighbour,unknownPast');
    const used = seenCell('1', 'abc', 0.1, { below });
    expect(done(mergeLoop, seen(balanced, [lower, used]))).toBe('noNeighbour,unknownPast');
  });
});

test('why a cell stays is the rule that held it, and without that rule it moves', () => {
  const rested = cells.map((cell) => ({ ...cell, restedMs: 20_000 }));
  const snapshot = seen(uneven, rested);
  expect(whyNot({ kind: 'lead', cell: '1', peer: 'c' }, snapshot)).toContain(
    'lead: cell 1: c leads instead of a? No: the cell changed a moment ago and rests for 40 s.',
  );
  const lifted = leadLoop.rules.filter(
    (rule) => rule(snapshot, { kind: 'lead', cell: '1', from: 'a', to: 'c' }) === undefined,
  );
  expect(lifted).toHaveLength(leadLoop.rules.length - 1);
  expect(done({ ...leadLoop, rules: lifted }, snapshot)).toBe('lead 1 a c');
});

test('loops that do the same must know of each other (AUTO-1)', () => {
  checkLoops(loops);
  const alone = loops.map((loop) => ({ ...loop, shares: [] }));
  expect(() => checkLoops(alone)).toThrow('AUTO-1');
});

describe('the ports of a peer', () => {
  const at = (wrong: number, admitted: readonly (readonly [string, number])[] = []) =>
    seen(balanced, cells, { ports: { wrongLogins: new Map([['10.0.0.9', wrong]]), admitted: new Map(admitted) } });

  test('delay answers to a machine that tries passwords, which is recorded once', () => {
    expect(done(loginLoop, at(4))).toBe('fewWrong');
    expect(done(loginLoop, at(900))).toBe('delay 10.0.0.9');
    const known = new Map([[JSON.stringify({ kind: 'delay', host: '10.0.0.9' }), Number.POSITIVE_INFINITY]]);
    expect(done(loginLoop, { ...at(900), memory: { ...at(900).memory, avoidedUntilMs: known } })).toBe('goesOn');
  });

  test('let users take turns, and name the one that has sent most', () => {
    expect(
      done(
        turnsLoop,
        at(0, [
          ['shop', 90],
          ['report', 10],
        ]),
      ),
    ).toBe('turns shop');
    expect(
      done(
        turnsLoop,
        at(0, [
          ['shop', 50],
          ['report', 50],
        ]),
      ),
    ).toBe('fair');
    expect(done(turnsLoop, at(0, [['shop', 90]]))).toBe('');
  });
});
