import { expect, test } from 'vitest';
import { database, snapshot } from '../../test/rigs/snapshots.ts';
import { expiredImages, expiredSnapshots } from './retention.ts';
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

test('backups of another system, and of other data of that name, stay (BACKUP-3)', () => {
  expect(expired([snapshot(1, { system: 'other' }), snapshot(2, { data: 'd0' }), snapshot(400)], 400, 1)).toEqual([]);
});

test('a continuation stays as long as its series, and does not count as a backup', () => {
  const continuations = [snapshot(250, { continues: '203' }), snapshot(350, { continues: '301' })];
  expect(expired([...regular, ...continuations], 400, 2)).toEqual([100, 203, 250]);
});

test('an unused image stays while a backup of the records may name it', () => {
  const [used, unused] = ['used', 'unused'].map((data) => ({ kind: 'image', data, fromMs: 1 }));
  const withRecords = (...times) => [used, unused, ...times.map((fromMs) => ({ kind: 'system', fromMs }))];

  expect(expiredImages(withRecords(5), [used], {}, 10)).toEqual({ expired: [], unusedMs: { unused: 10 } });
  expect(expiredImages(withRecords(5, 15), [used], { unused: 10 }, 20).expired).toEqual([]);
  expect(expiredImages(withRecords(15), [used], { unused: 10 }, 20).expired).toEqual([unused]);
  expect(expiredImages(withRecords(15), [used, unused], { unused: 10 }, 20)).toEqual({ expired: [], unusedMs: {} });
});
