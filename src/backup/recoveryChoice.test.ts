import { expect, test } from 'vitest';
import { database, snapshot } from '../../test/rigs/snapshots.ts';
import { latestSystem, snapshotAt } from './recoveryChoice.ts';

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
