import { expect, test } from 'vitest';
import { FolderTimer } from './folderTimer.ts';

const everyMs = 1_000_000;
const newest = { atMs: 50 * everyMs, runMs: 7 };

test('the age of a backup is its age when it is first seen, and the monotonic time since then', () => {
  const timer = new FolderTimer();
  const isDue = (wall: number, monotonic: number) =>
    timer.isDue(newest, everyMs, { nowMs: newest.atMs + wall * everyMs, monotonicMs: monotonic * everyMs });

  expect([isDue(0.5, 0), isDue(1.5, 0.25), isDue(0, 0.5)]).toEqual([false, false, true]);
  expect(timer.runMsAt(0.5 * everyMs)).toBe(7 + everyMs);
});

test.each([-40, 40])('a clock that is off by %i intervals adds a backup, but no running time', (off) => {
  const timer = new FolderTimer();

  expect(timer.isDue(newest, everyMs, { nowMs: newest.atMs + off * everyMs, monotonicMs: 0 })).toBe(true);
  expect(timer.runMsAt(0)).toBe(7);
});
