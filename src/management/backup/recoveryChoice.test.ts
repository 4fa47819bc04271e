import { expect, test } from 'vitest';
import { database, snapshot } from '../../../test/fixtures/rigs/snapshots.ts';
import { ancestorsAt, inheritedSnapshot, lastWriters, otherWriter, roundTimes, snapshotAt } from './recoveryChoice.ts';

const of = (system: string, ...times: number[]) => times.map((ms) => snapshot(ms, { system, kind: 'system' }));
const writersAt = (snapshots, atMs) => lastWriters(snapshots, atMs).map(({ system }) => system);

test('a recovery file leads to the systems that have taken over', () => {
  const snapshots = [...of('old', 1, 2), ...of('next', 3, 4), ...of('last', 5)];

  expect([2, 4, Infinity].flatMap((atMs) => writersAt(snapshots, atMs))).toEqual(['old', 'next', 'last']);
});

test('old machines that write after a takeover are noticed, and leave a choice (BACKUP-5)', () => {
  const snapshots = [...of('old', 1, 3), ...of('next', 2, 4)];

  expect([2, Infinity].map((atMs) => writersAt(snapshots, atMs))).toEqual([['next'], ['next', 'old']]);
  expect([0, 3].map((sinceMs) => otherWriter(snapshots, 'next', sinceMs))).toEqual(['old', undefined]);
  expect(otherWriter([...of('old', 1), ...of('next', 2)], 'next', 0)).toBeUndefined();
});

test('a time before a takeover belongs to the system of that time', () => {
  const snapshots = [...of('old', 10, 20), ...of('next', 30, 40), ...of('last', 51)];
  const systems = [5, 25, 35, 50].flatMap((atMs) => ancestorsAt(snapshots, { system: 'last', openedMs: 50 }, atMs));

  expect(systems).toEqual(['old', 'old', 'next', 'last']);
});

test('a time after a takeover never belongs to another system, also if its own backups are pruned', () => {
  const snapshots = [...of('old', 10, 40), ...of('next', 50)];

  expect(ancestorsAt(snapshots, { system: 'next', openedMs: 30 }, 40)).toEqual(['next']);
  expect(ancestorsAt(snapshots, { system: 'next', openedMs: 90 }, 60)).toEqual(['next']);
});

test('a time of two earlier systems that have written side by side belongs to both (BACKUP-5)', () => {
  const snapshots = [...of('old', 10, 30), ...of('drill', 20)];
  const systems = [15, 25].map((atMs) => ancestorsAt(snapshots, { system: 'next', openedMs: 40 }, atMs));

  expect(systems).toEqual([['old'], ['drill', 'old']]);
});

test('the time of a round is that of its last part', () => {
  const stores = [100, 200].map((ms) => snapshot(ms, { kind: 'store', data: 'store' }));

  expect(roundTimes([...stores, snapshot(108), snapshot(140), snapshot(199)], 'old')).toEqual([200, 108]);
});

test('a round has no time if the next one has begun before a part got its first backup', () => {
  const stores = (...times) => times.map((ms) => snapshot(ms, { kind: 'store', data: 'store' }));
  const hourMs = 3_600_000;

  expect(roundTimes([...stores(100, 200), snapshot(210)], 'old')).toEqual([210]);
  expect(roundTimes([...stores(100, hourMs), snapshot(hourMs + 10)], 'old')).toEqual([hourMs + 10, 100]);
});

test('the time of a round selects the snapshot that has replaced an unloadable dump', () => {
  const folders = [108, 140].map((ms) => snapshot(ms, { kind: 'folder', round: 100 }));

  expect(roundTimes([snapshot(100, { kind: 'store', data: 'store' }), ...folders], 'old')).toEqual([140]);
});

test('the snapshot that reaches a time is chosen, also if a later one has begun', () => {
  const snapshots = [snapshot(10, { toMs: 30 }), snapshot(20, { toMs: 25 }), snapshot(40, { data: 'other' })];
  const beginnings = [9, 15, 22, 28, Infinity].map((atMs) => snapshotAt(snapshots, 'old', database, atMs)?.fromMs);

  expect(beginnings).toEqual([undefined, 10, 20, 10, 10]);
});

test('a system that is lost before its first backup of a part leaves that of the system before', () => {
  const snapshots = [snapshot(1), snapshot(2), ...of('next', 3), snapshot(4, { system: 'drill' })];
  const restored = { ...database, data: 'new' };

  expect(inheritedSnapshot(snapshots, 'next', restored)?.fromMs).toBe(2);
  expect(inheritedSnapshot([...snapshots, snapshot(5, { system: 'next' })], 'next', restored)).toBeUndefined();
});

test('a date in the future makes neither a snapshot nor a system the newest (BACKUP-6)', () => {
  const old = [snapshot(9_000, { kind: 'system' }), snapshot(2, { kind: 'system', sequence: 9_001 })];
  const all = [...old, snapshot(3, { kind: 'system', system: 'next', sequence: 9_002 })];

  expect(snapshotAt(all, 'old', { ...database, kind: 'system' }, Infinity)?.fromMs).toBe(2);
  expect(writersAt(all, Infinity)).toEqual(['next']);
  expect(otherWriter(all, 'next', 0)).toBeUndefined();
});

test('a series that got log during the upload of the next base backup is the newest (BACKUP-6)', () => {
  const newer = snapshot(20, { toMs: 21, seriesSequence: 20, sequence: 21 });
  const older = snapshot(10, { toMs: 50, seriesSequence: 10, sequence: 50 });
  const closed = { ...older, toMs: 20 };

  expect(snapshotAt([newer, older], 'old', database, Infinity)).toBe(older);
  expect(snapshotAt([newer, closed], 'old', database, Infinity)).toBe(newer);
});
