import { expect, test } from 'vitest';
import { followedPosition } from './logRetention.ts';
import { standbyNameOf } from './settings.ts';

const standby = { name: standbyNameOf('b'), flushed: 70 };
const archiver = { name: 'archiver-01', flushed: 50 };
const followers = { standbys: ['b'], places: { hasFolder: true, hasRepository: false } };

test('the log is released up to the slowest follower, or wholly without any', () => {
  expect(followedPosition(followers, [standby, archiver, { name: 'pg_basebackup', flushed: 1 }], 90)).toBe(50);
  expect(followedPosition({ standbys: [], places: { hasFolder: false, hasRepository: false } }, [], 90)).toBe(90);
});

test('no log is released while a follower is missing or silent (PG-11)', () => {
  for (const receivers of [[standby], [archiver], [{ ...standby, flushed: null }, archiver]])
    expect(followedPosition(followers, receivers, 90)).toBeUndefined();
});

test('the log stays from the segment on that the repository has last got (PG-11)', () => {
  const end = 2 ** 33;
  const positionWith = (savedSegment?: string) =>
    followedPosition(
      { standbys: [], places: { hasFolder: false, hasRepository: true }, savedSegment },
      [{ ...archiver, flushed: end }],
      end,
    );

  expect(positionWith('000000020000000100000002')).toBe(2 ** 32 + 3 * 2 ** 24 - 1);
  expect(positionWith('000000020000000200000000')).toBe(end);
  expect(positionWith(undefined)).toBeUndefined();
});
