import { expect, test } from 'vitest';
import { pointsMax } from './limits.ts';
import { quotaProblemOf, withPoint } from './pointQuotas.ts';
import { noAppPoints } from './restorePoint.ts';

/** Releases from this number on have failed. */
const firstFailed = 100;
const app = { releases: Array.from({ length: 200 }, (_, number) => ({ number, wasLive: number < firstFailed })) };

function before(nextRelease, precedes?) {
  const release = { number: Math.min(nextRelease, firstFailed) - 1 };

  return { id: `v${nextRelease}`, cause: 'release', release, nextRelease, precedes };
}

function idsAfter(points, needed = []) {
  return points.reduce((all, point) => withPoint(all, point, app, needed), noAppPoints).points.map(({ id }) => id);
}

const series = (from, count, precedes?) => Array.from({ length: count }, (_, i) => before(from + i, precedes));

test('the points of releases displace only each other, and never one that an operation reads', () => {
  const others = [
    { id: 'requested', cause: 'request' },
    { id: 'undo', cause: 'restore' },
  ];
  const ids = idsAfter([...others, ...series(1, pointsMax.releases + 2)], ['v1']);

  expect(ids.slice(0, 4)).toEqual(['requested', 'undo', 'v1', 'v4']);
  expect(ids).toHaveLength(others.length + pointsMax.releases);
});

test('POINT-5: neither failed releases nor changes of secrets displace the point before a migration', () => {
  const ids = idsAfter([before(1, 'migration'), ...series(2, 30, 'settings'), ...series(firstFailed, 30)]);

  expect(ids[0]).toBe('v1');
  expect(ids).toHaveLength(1 + pointsMax.settings + pointsMax.failures);
});

test('of failed releases that repeat a migration, the first and the last keep their points', () => {
  const ids = idsAfter(series(firstFailed, 30, 'migration'));

  expect([ids[0], ids.at(-1), ids.length]).toEqual([`v${firstFailed}`, `v${firstFailed + 29}`, pointsMax.failures]);
});

test('POINT-5: a restore is refused before the discarded writes of an earlier one would go', () => {
  const points = Array.from({ length: pointsMax.restores }, () => ({ cause: 'restore' }));

  expect(quotaProblemOf('shop', { points: points.slice(1) }, 'restore')).toBeUndefined();
  expect(quotaProblemOf('shop', { points }, 'restore')).toContain('selfman points delete');
  expect(quotaProblemOf('shop', { points }, 'request')).toBeUndefined();
});
