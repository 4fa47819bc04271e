import { expect, test } from 'vitest';
import { database, snapshot } from '../../../test/fixtures/rigs/snapshots.ts';
import { expiredImages, expiredSnapshots, removalBatches } from './retention.ts';
import type { Snapshot } from './snapshot.ts';

function expired(snapshots: Snapshot[], verifiedMs: number, keep: number, problem?: string): number[] {
  const check = { atMs: 0, series: String(verifiedMs), ...(problem && { problem }) };
  return expiredSnapshots(snapshots, [{ ...database, check }], { system: 'old', keep, everyMs: 100 }).map(
    ({ toMs }) => toMs,
  );
}

const regular = [100, 203, 301, 400].map((ms) => snapshot(ms));

test('the last backups are kept', () => {
  expect(expired(regular, 400, 1)).toEqual([100, 203, 301]);
  expect(expired(regular, 400, 3)).toEqual([100]);
});

test('additional backups do not push regular ones out', () => {
  expect(expired([...regular, snapshot(401), snapshot(402), snapshot(403)], 403, 3)).toEqual([100]);
});

test('only the longest log of a series stays', () => {
  expect(expired([snapshot(100), snapshot(100, { toMs: 130 }), snapshot(100, { toMs: 120 })], 100, 1)).toEqual([
    100, 120,
  ]);
});

test('a backup that is not verified replaces none (BACKUP-3)', () => {
  expect(expired(regular, 203, 1)).toEqual([100]);
  expect(expired(regular, 400, 1, 'damaged')).toEqual([]);
  expect(expired(regular, 500, 1)).toEqual([]);
});

const sequenced = (number: number, fields = {}) => snapshot(number, { sequence: number, runMs: number, ...fields });
const rounds = Array.from({ length: 20 }, (_, i) => sequenced(100 * (i + 1)));

test('while test restores fail, the verified backups, the first ones after them and the newest stay', () => {
  const parts = [{ ...database, check: { atMs: 0, series: '2000', problem: 'damaged' } }];
  const keptWith = (trials) => {
    const gone = expiredSnapshots(rounds, parts, { system: 'old', keep: 2, everyMs: 100, trials });
    return rounds.filter((one) => !gone.includes(one)).map(({ toMs }) => toMs);
  };

  expect(keptWith({ d1: { verified: '500' } })).toEqual([400, 500, 600, 700, 1_900, 2_000]);
  expect(keptWith({})).toEqual([100, 200, 1_900, 2_000]);
});

test('of a failing or a removed database, the first and the last snapshot of each series stay', () => {
  const series = [100, 110, 120, 130].map((toMs) => snapshot(100, { toMs }));

  expect(expired(series, 100, 1, 'damaged')).toEqual([110, 120]);
  expect(expiredSnapshots(series, [], { system: 'old', keep: 1, everyMs: 100 })).toEqual(series.slice(1, 3));
});

test.each([9_000, -9_000])('a backup whose date is off by %i replaces no other (BACKUP-8)', (offMs) => {
  const misdated = sequenced(350, { series: '350', fromMs: 350 + offMs, toMs: 350 + offMs });

  expect(expired([...rounds.slice(0, 3), misdated], 350, 3)).toEqual([]);
});

test('backups of an earlier version expire like others, also with a date in the future', () => {
  const later = [1, 2].map((i) => snapshot(400 + 100 * i, { sequence: 9_000 + i, runMs: 100 * i }));

  expect(expired([snapshot(300), snapshot(9_000), ...later], 600, 2)).toEqual([300, 9_000]);
});

test('a pruning removes all that has expired (BACKUP-9)', () => {
  const ids = Array.from({ length: 4_101 }, (_, i) => String(i));

  expect(removalBatches(ids).map(({ length }) => length)).toEqual([2_000, 2_000, 101]);
  expect(removalBatches(ids).flat()).toEqual(ids);
});

test('backups of another system, and of other data of that name, stay (BACKUP-3)', () => {
  expect(expired([snapshot(1, { system: 'other' }), snapshot(2, { data: 'd0' }), snapshot(400)], 400, 1)).toEqual([]);
});

test('a continuation stays as long as its series, and does not count as a backup', () => {
  const continuations = [snapshot(250, { continues: '203' }), snapshot(350, { continues: '301' })];
  expect(expired([...regular, ...continuations], 400, 2)).toEqual([100, 203, 250]);
});

test('an unused image stays while a backup of the records may name it', () => {
  const [used, unused] = ['used', 'unused'].map((data) => ({ kind: 'image', data, toMs: 1 }));
  const withRecords = (...times) => [used, unused, ...times.map((toMs) => ({ kind: 'system', toMs }))];

  expect(expiredImages(withRecords(5), [used], {}, 10)).toEqual({ expired: [], unusedMs: { unused: 10 } });
  expect(expiredImages(withRecords(5, 15), [used], { unused: 10 }, 20).expired).toEqual([]);
  expect(expiredImages(withRecords(15), [used], { unused: 10 }, 20).expired).toEqual([unused]);
  expect(expiredImages(withRecords(15), [used, unused], { unused: 10 }, 20)).toEqual({ expired: [], unusedMs: {} });
});

const dayMs = 86_400_000;
const firstDayMs = Date.parse('2027-01-01T03:00Z');

/** Makes a backup and a pruning each day, and returns the dates of the rounds that are left. */
function keptAfter(days: number, wrongMs = (_day: number) => 0, delayMs = 0): string[] {
  const retention = { system: 'old', keep: 3, everyMs: dayMs, weekly: 2, monthly: 3 };
  let kept: Snapshot[] = [];

  for (let day = 0; day < days; day++) {
    const round = firstDayMs + day * dayMs + wrongMs(day);
    const latest = snapshot(round + delayMs, { round, sequence: day + 1, runMs: day * dayMs });
    const all = [...kept, latest];

    const gone = expiredSnapshots(all, [{ ...database, check: { atMs: 0, series: latest.series } }], retention);
    kept = all.filter((one) => !gone.includes(one));
  }
  return kept.map(({ round }) => new Date(round!).toISOString().slice(0, 10));
}

const monthly = ['2027-09-01', '2027-10-01', '2027-11-01', '2027-12-01'];

test('the first backups of weeks and months stay, in the same rounds for all parts (BACKUP-18)', () => {
  const expected = [...monthly, '2027-12-13', '2027-12-20', '2027-12-27', '2027-12-29', '2027-12-30', '2027-12-31'];

  expect(keptAfter(365)).toEqual(expected);
  expect(keptAfter(365, () => 0, 0.95 * dayMs)).toEqual(expected);
});

test('a clock that jumps through the months pushes no monthly backup out (BACKUP-18)', () => {
  expect(keptAfter(345, (day) => Math.max(0, day - 338) * 40 * dayMs)).toEqual(expect.arrayContaining(monthly));
});
