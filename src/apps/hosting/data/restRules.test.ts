import { expect, test } from 'vitest';
import { Durations } from '../durations.ts';
import { decide } from './decisions.ts';
import { replaceCopyMs, restAfterMs, upkeepMax, upkeepWaitMsMax } from './limits.ts';

const awake = {
  kind: 'database',
  id: 'x',
  term: 2,
  lineage: 'l',
  origin: '',
  primary: 'a',
  sync: 'b',
  copies: ['a', 'b', 'c'],
  next: '',
  preferred: '',
  archiver: 'c',
  major: 15,
  extensions: [],
};
const asleep = { ...awake, sleep: { phase: 'asleep', bytes: 0 } };

function hostOf(peer, state) {
  const role = peer === 'a' ? 'primary' : 'standby';
  const usual = { role, term: 2, lineage: 'l', timeline: 1, standbys: ['b', 'c'], figures: { bytes: 0 } };
  const databases = { x: { ...usual, isOpen: true, hasNoClients: true, isSaved: true, ...state } };

  return {
    peer,
    zone: '',
    machine: peer,
    isLeaving: false,
    freeBytes: 2 ** 40,
    majors: [15],
    hasBackupFolder: true,
    databases,
  };
}

/** Returns the record that a peer writes after the situation has lasted for some time. `states` has the peers that are alive. */
function decided(database, self, states, forMs, { isIdle = true, upkeepCount = 0 } = {}) {
  const hosts = new Map(Object.entries(states).map(([peer, state]) => [peer, hostOf(peer, state)]));
  const durations = new Durations();
  const hasLasted = durations.hasLasted.bind(durations);
  const situation = { self: hosts.get(self), hosts, mayHeal: () => true, hasLasted, upkeepCount };

  return [0, forMs].map((nowMs) => {
    durations.beginPass(nowMs, true);
    return decide(database, 1, { isIdle }, situation)?.record;
  })[1];
}

const all = { a: {}, b: {}, c: {} };
const waking = { ...asleep, sleep: { phase: 'waking', bytes: 0 } };

test('a database falls asleep with its application, unless a client is connected', () => {
  expect(decided(awake, 'a', all, restAfterMs)).toEqual(asleep);
  expect(decided(awake, 'a', all, restAfterMs, { isIdle: false })).toBeUndefined();
  expect(decided(awake, 'a', { ...all, a: { hasNoClients: false } }, restAfterMs)).toBeUndefined();
});

test('SLEEP-3: while it sleeps, a lost primary causes no failover but a start', () => {
  const survivors = { b: {}, c: {} };

  expect(decided(asleep, 'b', survivors, replaceCopyMs - 1)).toBeUndefined();
  expect(decided(asleep, 'b', survivors, replaceCopyMs)).toEqual(waking);
  expect(decided(asleep, 'b', survivors, 0, { isIdle: false })).toEqual(waking);
});

test('SLEEP-4: it stays awake until its archiver has saved all commits', () => {
  expect(decided(awake, 'a', { ...all, c: { isSaved: false } }, restAfterMs)).toBeUndefined();
});

test('databases wake for their backups in turns, and none waits forever', () => {
  const unsaved = { ...all, c: { isSaved: false } };

  expect(decided(asleep, 'a', unsaved, restAfterMs, { upkeepCount: upkeepMax - 1 })).toEqual(waking);
  expect(decided(asleep, 'a', unsaved, restAfterMs, { upkeepCount: upkeepMax })).toBeUndefined();
  expect(decided(asleep, 'a', unsaved, upkeepWaitMsMax, { upkeepCount: upkeepMax })).toEqual(waking);
});

test.each([{ preferred: 'b' }, { restore: {} }, { sync: '' }])('an operator wakes it at once with %j', (wish) => {
  expect(decided({ ...asleep, ...wish }, 'a', all, 0)).toEqual({ ...waking, ...wish });
});
