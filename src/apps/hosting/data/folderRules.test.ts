import { expect, test } from 'vitest';
import { Durations } from '../durations.ts';
import { decideFolder, newestCopyOf } from './folderRules.ts';

const name = 'shop.web';
const folder = {
  kind: 'folder',
  name,
  id: 'x',
  term: 1,
  primary: 'a',
  copies: ['a', 'b', 'c'],
  isNew: false,
  openFor: '',
  current: ['b', 'c'],
};

function hostOf(peer, { claim, version = 0, isLeaving = false, ...state }) {
  const own = {
    term: 1,
    hasData: true,
    linked: [],
    settled: [],
    problem: '',
    figures: { bytes: 0, version },
    ...state,
  };
  const claims = claim === undefined ? {} : { [name]: claim };
  const containers = { isRoot: true, missing: [] };
  return {
    peer,
    isLeaving,
    containers,
    zone: '',
    machine: peer,
    freeBytes: 2 ** 40,
    databases: {},
    folders: { x: own },
    claims,
  };
}

const hostsOf = (peers) => new Map(Object.entries(peers).map(([peer, state]) => [peer, hostOf(peer, state)]));

/** The decision of a peer after the situation has lasted for some time. */
function decide(self, record, peers, forMs = 0) {
  const hosts = hostsOf(peers);
  const durations = new Durations();
  const situation = {
    self: hosts.get(self),
    hosts,
    mayHeal: () => true,
    hasLasted: durations.hasLasted.bind(durations),
  };
  return [0, forMs].map((nowMs) => {
    durations.beginPass(nowMs, true);
    return decideFolder({ ...folder, ...record }, situation)?.record;
  })[1];
}

test('the record names the claim of the instance, and no other peer gets the folder meanwhile (KEEP-1)', () => {
  const a = { claim: 'one', linked: ['b', 'c'], settled: ['b'] };
  expect(decide('a', {}, { a, b: {}, c: {} })).toMatchObject({ primary: 'a', openFor: 'one' });
  const peers = { a, b: { claim: 'two' }, c: {} };
  for (const self of ['a', 'b']) expect(decide(self, { openFor: 'one' }, peers, 600_000)).toBeUndefined();
});

test('a folder moves to its claimant only when that copy has everything (KEEP-2)', () => {
  const others = { b: { claim: 'two' }, c: {} };
  expect(decide('a', {}, { a: { linked: ['b', 'c'], settled: ['c'] }, ...others })).toBeUndefined();
  const moved = decide('a', {}, { a: { linked: ['b', 'c'], settled: ['b'] }, ...others });
  expect(moved).toMatchObject({ primary: 'b', term: 2, openFor: '', current: ['a'] });
  expect(decide('a', {}, { a: {}, d: { claim: 'two' } }).copies).toContain('d');
});

test('no copy takes over after a crash (KEEP-3)', () => {
  const peers = { b: { version: 5, claim: 'two' }, c: { version: 6 } };

  for (const self of ['b', 'c']) expect(decide(self, {}, peers, 3_600_000)).toBeUndefined();
  expect(decide('b', { isNew: true }, peers)).toMatchObject({ primary: 'b' });
});

test('the newest current copy is the best one for an operator', () => {
  const hosts = hostsOf({ b: { version: 5 }, c: { version: 6 } });

  expect([['b', 'c'], ['b'], []].map((current) => newestCopyOf({ ...folder, current }, hosts))).toEqual([
    'c',
    'b',
    undefined,
  ]);
});

test('a primary that has lost its files waits for an operator, and does not start empty', () => {
  const peers = { a: { hasData: false, claim: 'one' }, b: {} };

  for (const self of ['a', 'b']) expect(decide(self, {}, peers, 3_600_000)).toBeUndefined();
});

test('a disconnected copy is outdated only if an instance writes meanwhile', () => {
  const others = { b: {}, c: {} };
  expect(decide('a', {}, { a: { linked: ['b'] }, ...others }, 9_000)).toBeUndefined();
  const open = { a: { linked: ['b'], claim: 'one' }, ...others };
  expect(decide('a', { openFor: 'one' }, open, 9_000).current).toEqual(['b']);
});

test('a copy that lacks files is not current when its primary stops', () => {
  const peers = { a: { linked: ['b', 'c'], isLeaving: true }, b: {}, c: {} };
  expect(decide('a', {}, peers, 1_000)).toBeUndefined();
  expect(decide('a', {}, peers, 9_000).current).toEqual([]);
});

test('only verified files are installed, and no copy may take over meanwhile (KEEP-10)', () => {
  const restore = { id: 'r', phase: 'fetching' };
  const after = (fetched) => decide('a', { restore }, { a: { fetched }, b: {}, c: {} });

  expect(after({ id: 'earlier' })).toBeUndefined();
  expect(after({ id: 'r', problem: 'damaged' })).toMatchObject({ term: 1, restore: { phase: 'failed' } });
  expect(after({ id: 'r' })).toMatchObject({ term: 2, current: [], restore: { phase: 'installing' } });
});

test('no copy takes over volumes with a database, and they move only when their peer stops (CONT-6)', () => {
  const found = { hasVolumes: true, engine: 'MongoDB' };
  const pinned = decide('a', { openFor: 't' }, { a: { ...found, claim: 't', linked: ['b'] }, b: {}, c: {} });
  expect(pinned).toMatchObject({ pinnedBy: 'MongoDB', current: [] });

  expect(decide('a', pinned, { a: { ...found, claim: 't', linked: ['b'] }, b: {}, c: {} })).toBeUndefined();
  expect(decide('b', pinned, { b: { claim: 'u' }, c: {} }, 3_600_000)).toBeUndefined();

  const closed = { ...pinned, openFor: '' };
  const a = { ...found, settled: ['b'] };
  expect(decide('a', closed, { a, b: { claim: 'u' } })).toMatchObject({ primary: 'a', current: ['b'] });
  expect(decide('a', closed, { a: { ...a, isLeaving: true }, b: { claim: 'u' } })).toMatchObject({ primary: 'b' });
});

test.each([
  ['has the later coverage', { version: 9e9 + 50, coverage: { commitsMs: 1_000 } }],
  ['has heard from the primary since', { version: 9e9 + 50, coverage: { commitsMs: 9e9 } }],
])('after a clock has gone back, the best copy is the one that %s (CLOCK-1)', (_, stale) => {
  const peers = {
    b: { claim: 'one', figures: stale },
    c: { figures: { version: 9e9 + 5, coverage: { commitsMs: 9_000 } } },
  };

  expect(newestCopyOf(folder, hostsOf(peers))).toBe('c');
});
