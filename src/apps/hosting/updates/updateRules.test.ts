import { expect, test } from 'vitest';
import { taggedService } from '../../../../test/fixtures/rigs/taggedService.ts';
import { newApp } from '../app.ts';
import { noUpdates, withSightings } from './offers.ts';
import { withRehearsal } from './outcomes.ts';
import { basisOf, nextUpdateStep, updatesReportOf } from './updateRules.ts';

const dayMs = 86_400_000;
const app = { ...newApp('wiki'), live: 1, releases: [{ number: 1, services: [taggedService('web', 'wiki:1', 'a')] }] };
const changesTo = (digest) => [
  { service: 'web', from: { reference: 'wiki:1', digest: 'a' }, to: { reference: 'wiki:1', digest } },
];
const seen = (record, digest, day) => ({
  ...record,
  offers: withSightings(record.offers, [changesTo(digest)], record, day * dayMs),
});
const rehearsed = (record, outcome, day) =>
  withRehearsal('wiki', record, record.offers[0].changes, { outcome, reason: 'why', atMs: day * dayMs, release: 1 });

/** Returns the kind of the next step, and the state of the update. */
function at(day, record, { mode = 'act', isWindowOpen = true, obstacle = undefined, change = {} } = {}) {
  const unchecked = { app: { ...app, ...change }, record, settings: { mode, reach: 'patch', waitMs: 3 * dayMs } };
  const nowMs = day * dayMs;
  const subject = { ...unchecked, record: { ...record, check: { atMs: nowMs, basis: basisOf(unchecked) } } };
  const situation = { nowMs, isWindowOpen, obstacle };

  return [nextUpdateStep([subject], situation)?.kind, updatesReportOf(subject, situation).updates[0].state];
}

const first = seen(noUpdates, 'b', 0);

test('UPDATE-2: an update waits for its period, the window and its rehearsal', () => {
  expect(at(2, first)).toEqual([undefined, 'waiting']);
  expect(at(3, first, { isWindowOpen: false })).toEqual([undefined, 'due']);
  expect(at(3, first, { obstacle: 'a peer is absent' })).toEqual([undefined, 'blocked']);
  expect(at(3, first, { change: { isStopped: true } })).toEqual([undefined, 'blocked']);
  expect(at(3, first)).toEqual(['rehearsal', 'due']);

  const passed = rehearsed(first, 'passed', 3);
  expect(at(10, passed)).toEqual(['update', 'due']);
  expect(at(12, passed)).toEqual(['rehearsal', 'due']);
  expect(at(3, passed, { change: { live: 2, releases: [{ ...app.releases[0], number: 2 }] } })[0]).toBe('rehearsal');
});

test('advise only rehearses, and off asks no registry', () => {
  const subject = { app, record: noUpdates, settings: { mode: 'off' } };

  expect(at(3, first, { mode: 'advise' })).toEqual(['rehearsal', 'available']);
  expect(at(30, rehearsed(first, 'passed', 3), { mode: 'advise' })).toEqual([undefined, 'available']);
  expect(nextUpdateStep([subject], { nowMs: 0, isWindowOpen: true })).toBeUndefined();
});

test('a newer image waits again, but daily rebuilds do not postpone the update for ever', () => {
  const rebuilt = [1, 2, 3, 4, 5, 6].map((day) =>
    [1, 2, 3, 4, 5, 6].slice(0, day).reduce((record, one) => seen(record, `b${one}`, one), first),
  );

  expect(rebuilt.map((record, i) => at(i + 1, record)[0])).toEqual([...Array(5).fill(undefined), 'rehearsal']);
});

test('UPDATE-3: a rejected image is never tried again, and its repair gets a whole waiting period', () => {
  const failed = rehearsed(first, 'failed', 3);

  expect(at(300, seen(failed, 'b', 300))).toEqual([undefined, 'rejected']);
  expect(at(12, seen(failed, 'c', 10))).toEqual([undefined, 'waiting']);
  expect(at(13, seen(failed, 'c', 10))).toEqual(['rehearsal', 'due']);
});

test('UPDATE-6: a rehearsal that has proved nothing is repeated daily, with one message', () => {
  const unknown = rehearsed(first, 'unknown', 3);

  expect(at(3.5, unknown)).toEqual([undefined, 'blocked']);
  expect(at(4, unknown)).toEqual(['rehearsal', 'blocked']);
  expect(rehearsed(unknown, 'unknown', 4).notice).toBe(unknown.notice);
});
