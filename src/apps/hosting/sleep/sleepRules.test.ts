import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { Durations } from '../durations.ts';
import { newApp, noPlacements, withRelease } from '../index.ts';
import { wakeLeadMs } from './limits.ts';
import { withoutSleepingInstances } from './sleepers.ts';
import { SleepRules } from './sleepRules.ts';

const noonMs = Date.UTC(2027, 0, 1, 12);
const instance = { app: 'shop', id: '1.1', service: 'web', peer: 'a', state: 'ready' };
const noonJob = { name: 'report', schedule: '0 12 * * *' };

function appIn(phase, jobs = []) {
  const services = [{ ...web, instances: { min: 1, max: 1 } }];
  const release = { services, jobs, prepare: '', sleepAfterMs: 5_000, files: '', bytes: 0, secrets: {} };

  return { ...withRelease(newApp('shop'), release, 0), live: 1, rollout: null, sleep: phase && { phase, sinceMs: 0 } };
}

/** Returns the next phase. `uses` has the report of each peer. */
function phaseAfter(app, uses, { wallMs = 0, timerMs = Infinity, maySleep = true, state = 'ready' } = {}) {
  const hosts = uses.map((use, index) => ({
    peer: 'abc'[index],
    appUse: { shop: use },
    instances: index === 0 ? [{ ...instance, state }] : [],
  }));
  const placed = { ...noPlacements, instances: [instance] };
  const snapshot = { app, placed, hosts, wallMs, nowMs: 0, ageMs: () => 60_000 };

  return new SleepRules().decide(snapshot, { policyMs: 0, maySleep, nextTimerMs: () => timerMs }).app.sleep?.phase;
}

test('an application closes if it works, and no peer has had a client', () => {
  expect(phaseAfter(appIn(undefined), ['unused', 'unused'])).toBe('closing');
  expect(phaseAfter(appIn(undefined), ['unused', undefined])).toBeUndefined();
  expect(phaseAfter(appIn(undefined), ['unused', 'unused'], { state: 'failing' })).toBeUndefined();
});

test('SLEEP-1: it falls asleep only when all peers hold its clients', () => {
  expect(phaseAfter(appIn('closing'), ['held', 'unused'])).toBe('closing');
  expect(phaseAfter(appIn('closing'), ['held', 'wanted'])).toBeUndefined();
  expect(phaseAfter(appIn('closing'), ['held', 'held'])).toBe('asleep');
});

test('SLEEP-1: an instance that is no longer placed gets no client, although it is still ready', () => {
  const hosts = [{ peer: 'a', instances: [instance] }];
  const [{ instances }] = withoutSleepingInstances(hosts, [{ app: appIn('waking'), placed: noPlacements }]);

  expect(instances).toEqual([]);
});

test('SLEEP-2: a job wakes it in time, and keeps it awake', () => {
  const soon = { wallMs: noonMs - wakeLeadMs + 1_000 };

  expect(phaseAfter(appIn('asleep', [noonJob]), [undefined], { wallMs: noonMs - 2 * wakeLeadMs })).toBe('asleep');
  expect(phaseAfter(appIn('asleep', [noonJob]), [undefined], soon)).toBe('waking');
  expect(phaseAfter(appIn(undefined, [noonJob]), ['unused'], soon)).toBeUndefined();
});

test('SLEEP-2: a timer wakes it in time', () => {
  expect(phaseAfter(appIn('asleep'), [undefined], { timerMs: wakeLeadMs + 1 })).toBe('asleep');
  expect(phaseAfter(appIn('asleep'), [undefined], { timerMs: wakeLeadMs })).toBe('waking');
});

test('a held loop lets nothing fall asleep, and still wakes for a client', () => {
  const held = { maySleep: false };

  expect(phaseAfter(appIn(undefined), ['unused'], held)).toBeUndefined();
  expect(phaseAfter(appIn('closing'), ['held'], held)).toBeUndefined();
  expect(phaseAfter(appIn('asleep'), ['wanted'], held)).toBe('waking');
});

/** Returns the phase of a waking application after each pass. A pass has the states of web and api, and the restarts of web. */
function phasesDuring(passes) {
  const durations = new Durations();
  const ageMs = durations.ageMs.bind(durations);
  const input = { policyMs: 0, maySleep: true, nextTimerMs: () => Infinity };

  return passes.map(([webState, apiState, restarts], index) => {
    const api = { ...instance, id: '2.1', service: 'api', state: apiState, restarts: 0 };
    const instances = [{ ...instance, state: webState, restarts }, api];
    durations.beginPass(1_000 * index, true);

    const snapshot = { app: appIn('waking'), placed: { ...noPlacements, instances }, hosts: [{ instances }], ageMs };
    return new SleepRules().decide(snapshot, input).app.sleep?.phase ?? 'awake';
  });
}

test('clients wait for a program that exits until another service is up, and not for one that exits after that', () => {
  const early = [
    ['failing', 'starting', 4],
    ['failing', 'ready', 4],
    ['starting', 'ready', 5],
  ];

  expect(phasesDuring([...early, ['ready', 'ready', 5]])).toEqual(['waking', 'waking', 'waking', 'awake']);
  expect(phasesDuring([...early, ['failing', 'ready', 5]]).at(-1)).toBe('awake');
  expect(phasesDuring([1, 2].map((restarts) => ['failing', 'ready', restarts]))).toEqual(['waking', 'awake']);
});
