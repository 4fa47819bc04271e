import { expect, test } from 'vitest';
import { database, snapshot } from '../../test/rigs/snapshots.ts';
import { inheritedSnapshot, latestSystem, snapshotAt } from './recoveryChoice.ts';

const of = (system: string, ...times: number[]) => times.map((ms) => snapshot(ms, { system, kind: 'system' }));

test('a recovery file leads to the systems that have taken over', () => {
  const snapshots = [...of('old', 1, 2), ...of('next', 3, 4), ...of('last', 5)];

  expect([2, 4, Infinity].map((atMs) => latestSystem(snapshots, 'old', atMs))).toEqual(['old', 'next', 'last']);
});

test('a copy that wrote beside the system is not chosen, even if it wrote last', () => {
  expect(latestSystem([...of('old', 1, 3), ...of('drill', 2, 4)], 'old', Infinity)).toBe('old');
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
