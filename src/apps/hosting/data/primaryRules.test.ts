import { expect, test } from 'vitest';
import { Durations } from '../durations.ts';
import { withPrimary } from './dataRecords.ts';
import { aloneAfterMs, betterStandbyMs, firstStandbyMsMax, yieldRetryMs } from './limits.ts';
import { decideAsPrimary } from './primaryRules.ts';
import { bestStandby } from './standbyChoice.ts';

const database = {
  kind: 'database',
  id: 'x',
  name: 'shop.main',
  term: 2,
  lineage: 'l',
  origin: '',
  primary: 'a',
  copies: ['a', 'b', 'c'],
  next: '',
  preferred: '',
  archiver: '',
};

const absent = {};

/** The record that primary a writes after the situation has lasted for some time. */
function decided(sync, peers, forMs = 0, siblings = [], { record, awaitedPeers, passesMs = [0, forMs] } = {}) {
  const hostOf = (peer) => {
    const role = peer === 'a' ? 'primary' : 'standby';
    const state = { role, term: 2, lineage: 'l', timeline: 1, standbys: ['b', 'c'], figures: { bytes: 0 } };
    return {
      peer,
      zone: '',
      machine: peer,
      isLeaving: false,
      freeBytes: 2 ** 40,
      majors: [],
      databases: { x: state },
      ...peers[peer],
    };
  };
  const hosts = new Map(database.copies.filter((peer) => peers[peer] !== absent).map((peer) => [peer, hostOf(peer)]));
  const durations = new Durations();
  const situation = {
    self: hosts.get('a'),
    hosts,
    siblings,
    awaitedPeers,
    mayHeal: () => true,
    hasLasted: durations.hasLasted.bind(durations),
  };

  return passesMs
    .map((nowMs) => {
      durations.beginPass(nowMs, true);
      return decideAsPrimary({ ...database, sync, ...record }, 1, situation)?.record;
    })
    .at(-1);
}

/** The standby that it begins to name. */
function named(sync, peers, forMs = 0) {
  return decided(sync, peers, forMs)?.next;
}

test('the nearest standby is named, and replaces a distant one after a while', () => {
  const peers = { b: { roundTripMs: 80 }, c: { roundTripMs: 2 } };
  expect(named('', peers)).toBe('c');
  expect(named('b', peers)).toBeUndefined();
  expect(named('b', peers, betterStandbyMs)).toBe('c');
});

test('the data of one application name the same standby, unless that is placed worse', () => {
  const namedBeside = (sibling, peers = {}) =>
    decided('b', peers, betterStandbyMs, [{ name: 'shop.files', primary: 'a', sync: 'c', ...sibling }])?.next;

  expect(namedBeside({})).toBe('c');
  expect(namedBeside({}, { c: { machine: 'a' } })).toBeUndefined();
  expect(namedBeside({ primary: 'b' })).toBeUndefined();
  expect(namedBeside({ name: 'shop.uploads' })).toBeUndefined();
});

test('another zone counts more than the distance', () => {
  const peers = { a: { zone: 'east' }, b: { zone: 'east', roundTripMs: 1 }, c: { zone: 'west', roundTripMs: 80 } };
  expect(named('', peers)).toBe('c');
  expect(named('c', peers, betterStandbyMs)).toBeUndefined();
});

test.each([
  [3, 0.2],
  [80, 70],
  [undefined, 1],
  [80, undefined],
])('a standby at %s ms is not replaced by one at %s ms', (b, c) => {
  expect(named('b', { b: { roundTripMs: b }, c: { roundTripMs: c } }, betterStandbyMs)).toBeUndefined();
});

test('a distant standby is replaced in spite of jitter, and a busy one is not', () => {
  const choiceFor = (current) => {
    const near = { peer: 'c', roundTripMs: 1 };
    const hosts = new Map([
      ['b', { peer: 'b', ...current }],
      ['c', near],
    ]);
    return bestStandby(['b', 'c'], { self: { zone: '', machine: '' }, hosts });
  };

  expect(choiceFor({ roundTripMs: 80, jitterMs: 25 })).toBe('c');
  expect(choiceFor({ roundTripMs: 22, jitterMs: 48 })).toBe('b');
});

test('a quarantined peer hands over its primary, and is replaced as the named standby', () => {
  const quarantined = { isQuarantined: true };
  expect(decided('b', { a: quarantined })?.isMoving).toBe(true);
  expect(decided('b', { a: quarantined, b: quarantined })).toBeUndefined();
  expect(named('b', { b: quarantined }, betterStandbyMs)).toBe('c');
});

test('QUAR-2: a quarantined standby takes over from peers that leave', () => {
  const peers = { b: { isQuarantined: true }, c: { isLeaving: true } };
  expect(named('c', peers)).toBe('b');
  expect(decided('b', { ...peers, a: { isLeaving: true } })?.isMoving).toBe(true);
});

test('after a planned move the primary waits longer for a standby than after a crash', () => {
  const starting = { databases: { x: { role: 'starting', lineage: 'l' } } };
  const isAlone = (isLeaving, forMs) => decided('', { b: { ...starting, isLeaving }, c: starting }, forMs)?.isAlone;

  expect(isAlone(false, aloneAfterMs)).toBe(true);
  expect(isAlone(true, aloneAfterMs)).toBeUndefined();
  expect(isAlone(true, firstStandbyMsMax)).toBe(true);
});

const copy = (state) => ({ databases: { x: { role: 'standby', term: 2, lineage: 'l', timeline: 1, ...state } } });
const leading = (state) => copy({ role: 'primary', figures: { bytes: 0 }, ...state });
const full = { ...copy({ role: 'failed' }), freeBytes: 0 };
const copying = copy({ role: 'copying', lineage: '' });
const failedOver = withPrimary({ ...database, term: 1, primary: 'b', sync: 'a' }, 'a');

/** The behaviour of a primary in a system with three machines after a long time without a standby. */
function withoutFollowers(peers, record, members = 'abc') {
  const all = { a: leading({ standbys: [] }), ...peers };

  return decided('b', all, 0, [], { record, awaitedPeers: new Set(members), passesMs: [0, 60_000, 3_600_000] });
}

test.each([
  ['both standbys are away', { b: absent, c: absent }],
  ['both are cut off', { b: copy({ timeline: 0 }), c: copy({ timeline: 0 }) }],
  ['one is full, and the other away', { b: full, c: absent }],
  ['one gets its first copy, and the other starts', { b: copy({ role: 'starting' }), c: copying }],
  ['both are away after a failover', { b: absent, c: absent }, failedOver],
])('PG-21: commits wait if %s', (_, peers, record) => {
  expect(withoutFollowers(peers, record)).toMatchObject({ isStalled: true, next: '' });
  expect(withoutFollowers(peers, { ...record, isStalled: true })).toBeUndefined();
});

test.each([
  ['both standbys are full', { b: full, c: full }],
  ['both are copied anew', { b: copy({ role: 'copying' }), c: copying }],
  ['one has no room for its new copy', { b: { ...full, freeBytes: 2 ** 29 }, c: copying }],
  ['the absent one was removed', { b: absent, c: copying }, { isStalled: true }, 'acd'],
  ['the database is new', { b: absent, c: absent }, { sync: '' }],
  ['it was restored', { b: absent, c: copying }, { ...failedOver, mirroredLineage: 'former' }],
])('PG-21: the primary goes on alone if %s', (_, peers, record, members) => {
  expect(withoutFollowers(peers, record, members)).toMatchObject({ isAlone: true, sync: '', isStalled: undefined });
});

test('PG-21: a drained standby stays named, or is named, while no other one follows', () => {
  const peers = { a: leading({ standbys: ['b'], confirmed: 1 }), b: { isLeaving: true }, c: absent };

  expect(withoutFollowers(peers)).toBeUndefined();
  expect(withoutFollowers(peers, { sync: 'c', isStalled: true })).toMatchObject({ next: 'b' });
  expect(withoutFollowers(peers, { sync: 'c', isStalled: true, next: 'b' })).toMatchObject({
    sync: 'b',
    isStalled: undefined,
  });
});

const withPages = copy({ lostByPrimary: 'base/5/16384' });
const yielding = { preferred: 'c', damage: { term: 2, peer: 'c', path: 'base/5/16384' } };

test('PG-22: a primary that has lost pages names the standby that has them, and then moves there', () => {
  const next = (sync, record, own) =>
    decided(sync, { a: leading({ standbys: ['b', 'c'], ...own }), c: withPages }, 0, [], { record });

  expect(next('b')).toMatchObject(yielding);
  expect(next('b', yielding)).toMatchObject({ next: 'c' });
  expect(next('c', yielding)).toMatchObject({ isMoving: true });
  expect(next('c', { ...yielding, isMoving: true }, { role: 'stopped' })).toMatchObject({ primary: 'c', term: 3 });
});

test('PG-22: writes go on if no sound standby can take over', () => {
  const givenUp = { record: { ...yielding, preferred: '' } };

  expect(decided('b', { c: copy({ lostByPrimary: 'base/5/16384', isSuspect: true }) })).toBeUndefined();
  expect(decided('b', { c: absent }, 0, [], { record: yielding })).toMatchObject({ preferred: '' });
  expect(decided('b', { c: withPages }, 1_000, [], givenUp)).toBeUndefined();
  expect(decided('b', { c: withPages }, yieldRetryMs, [], givenUp)).toMatchObject(yielding);
});

test('PG-23: a primary stays while its unlogged tables cannot be copied, unless it is damaged', () => {
  const drained = (state) => ({
    ...leading({ standbys: ['b', 'c'], moveProblem: 'no room', ...state }),
    isLeaving: true,
  });
  const afterShutdown = (record) => decided('c', { a: drained({ role: 'stopped' }), c: withPages }, 0, [], { record });

  expect(decided('b', { a: drained() })).toBeUndefined();
  expect(afterShutdown({ isMoving: true })).toMatchObject({ primary: 'a', isMoving: false });
  expect(afterShutdown({ isMoving: true, ...yielding })).toMatchObject({ primary: 'c' });
});
