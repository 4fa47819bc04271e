import { expect, test } from 'vitest';
import { Durations } from '../durations.ts';
import { absentVolume } from './dataRecords.ts';
import { decide, newRecord } from './decisions.ts';
import { emptyVolume } from './volumeRules.ts';

const name = 'shop.web';
const claims = { [name]: 'token' };
const set = { name, id: 'x', term: 1, primary: 'a', copies: ['a', 'b', 'c'] };
const folder = { kind: 'folder', ...set, isNew: false, openFor: '', current: ['b'], isConverting: true };
const volume = { ...emptyVolume(set, 'line'), origin: '', sync: 'b', isNew: false };
const converted = { ...volume, isNew: true, former: folder };

/** The first peer decides. Each condition has lasted for `ms`. */
function situationOf(peers, ms = 0) {
  const hosts = Object.entries(peers).map(([peer, { state, ...more }]) => {
    const role = peer === 'a' ? 'primary' : 'standby';
    const own = { ...absentVolume(), role, lineage: 'line', term: 1, timeline: 1, standbys: ['b', 'c'], ...state };
    const host = { peer, isLeaving: false, zone: '', machine: peer, freeBytes: 2 ** 40, claims: {} };

    return { ...host, databases: {}, folders: { x: own }, volumes: { x: own }, ...more };
  });

  return {
    self: hosts[0],
    hosts: new Map(hosts.map((host) => [host.peer, host])),
    mayHeal: () => true,
    hasLasted: (_key, holds, wantedMs) => holds && ms >= wantedMs,
    newId: () => 'new',
  };
}

const next = (record, peers, ms) => decide(record, 1, true, situationOf(peers, ms))?.record;
const unable = { volumeObstacle: 'does not run as root' };

test.each([
  ['volume', true, { a: { claims } }],
  ['volume', true, { a: { claims }, b: {}, c: unable }],
  ['folder', true, { a: { claims }, b: unable }],
  ['folder', true, { a: { claims, ...unable }, b: {}, c: {} }],
  ['folder', false, { a: { claims }, b: {}, c: {} }],
])('a new folder becomes a %s (%#)', (kind, hasLevel, peers) => {
  expect(newRecord({ kind: 'folder', name }, hasLevel, situationOf(peers))).toMatchObject({ kind, primary: 'a' });
});

test('a volume follows an instance that stays on another peer', () => {
  const peers = { a: {}, b: {}, c: { claims } };

  expect(next(volume, peers, 5_000)).toBeUndefined();
  expect(next(volume, peers, 20_000)).toMatchObject({ preferred: 'c' });
  expect(next(volume, { ...peers, a: { claims } }, 20_000)).toBeUndefined();
});

test('a volume leaves a peer that stops after its instance, and one that cannot mount it', () => {
  const others = { b: {}, c: {} };

  expect(next(volume, { a: { isLeaving: true, claims }, ...others })).toBeUndefined();
  expect(next(volume, { a: { isLeaving: true }, ...others })).toMatchObject({ isMoving: true });
  expect(next(volume, { a: { state: { mountProblem: 'no' } }, ...others }, 60_000)).toMatchObject({ isMoving: true });
});

test('a standby that has begun to stop does not replace the named one', () => {
  const naming = { ...volume, sync: 'b', next: 'c' };
  const peers = { a: { state: { confirmed: 1 } }, b: { isLeaving: true } };

  expect(next(naming, { ...peers, c: {} })).toMatchObject({ sync: 'c', next: '' });
  expect(next(naming, { ...peers, c: { isLeaving: true } })).toMatchObject({ sync: 'b', next: '' });
});

test('a conversion begins only at rest, and when the current copies have everything (VOL-10)', () => {
  const kindWith = (state) =>
    next(folder, { a: { state: { hasData: true, linked: [], ...state } }, b: {}, c: {} })?.kind;

  expect(kindWith({ settled: ['b'] })).not.toBe('volume');
  expect(kindWith({ isAtRest: true, settled: [] })).not.toBe('volume');
  expect(kindWith({ isAtRest: true, settled: ['b'] })).toBe('volume');
});

test('a conversion ends with verified files or with the former folder, never with a failover (VOL-10)', () => {
  const former = { kind: 'folder', primary: 'a', term: 2, current: ['b'], isConverting: undefined };

  expect(next(converted, { a: { state: { hasFiles: true } } })).toMatchObject({ isNew: false, former: undefined });
  expect(next(converted, { a: { state: { mountProblem: 'full' } } })).toMatchObject({
    ...former,
    conversionProblem: 'full',
  });
  expect(next(converted, { b: {}, c: {} }, 6_000)).toBeUndefined();
  expect(next(converted, { b: {}, c: {} }, 20_000)).toMatchObject(former);
});

test('a new primary whose disk fails yields to the former one, unless a flush may have returned (VOL-16)', () => {
  const moved = { ...volume, sync: '', lastWhole: 'b', unusedTerm: 1 };
  const failed = { state: { role: 'failed', problem: 'EIO', isUnchecked: true, standbys: [] } };

  expect(next(moved, { a: failed, b: {} })).toMatchObject({ primary: 'b', term: 2 });
  expect(next(moved, { a: failed, b: failed })?.primary).not.toBe('b');
  expect(next({ ...moved, unusedTerm: undefined }, { a: failed, b: {} })?.primary).not.toBe('b');
});

test('a restore whose archiver never catches up ends, although it notes meanwhile that it goes on', () => {
  const restore = { id: 'next', lineage: 'next', peer: 'a', aliveMs: 0, isClosing: true, closedMs: 1 };
  const state = { role: 'primary', term: 1, lineage: 'line', timeline: 1, standbys: ['b'], figures: { bytes: 0 } };
  const own = { databases: { x: { ...state, restored: { lineage: 'next', problem: '' } } }, majors: [] };
  const durations = new Durations();
  let database = { ...volume, kind: 'database', archiver: 'a', restore };

  for (let wallMs = 0; wallMs < 40_000 && database.lineage === 'line'; wallMs += 1_000) {
    durations.beginPass(wallMs, true);

    const situation = { ...situationOf({ a: own }), wallMs, hasLasted: durations.hasLasted.bind(durations) };
    const { record } = decide(database, 1, {}, situation) ?? {};
    if (record !== undefined && record.restore !== database.restore) database = record;
  }

  expect(database.lineage).toBe('next');
});

test('a standby does not take over from a primary that sends its unlogged tables (PG-23)', () => {
  const moving = { ...volume, kind: 'database', isMoving: true };
  const withState = (state) => ({ databases: { x: { lineage: 'line', ...state } } });
  const peersWith = (isSending) => ({
    b: withState({ role: 'standby' }),
    a: withState({ role: 'starting', isSending }),
  });

  expect(next(moving, peersWith(true), 600_000)).toBeUndefined();
  expect(next(moving, peersWith(undefined), 600_000)).toMatchObject({ primary: 'b' });
});
