import { expect, test } from 'vitest';
import { followedPosition } from './logRetention.ts';
import { standbyNameOf } from './settings.ts';

const standby = { name: standbyNameOf('b'), flushed: 70 };
const archiver = { name: 'archiver-01', flushed: 50 };
const followers = { standbys: ['b'], archivers: 1 };

test('the log is released up to the slowest follower, or wholly without any', () => {
  expect(followedPosition(followers, [standby, archiver, { name: 'pg_basebackup', flushed: 1 }], 90)).toBe(50);
  expect(followedPosition({ standbys: [], archivers: 0 }, [], 90)).toBe(90);
});

test('no log is released while a follower is missing or silent (PG-11)', () => {
  for (const receivers of [[standby], [archiver], [{ ...standby, flushed: null }, archiver]])
    expect(followedPosition(followers, receivers, 90)).toBeUndefined();
});
