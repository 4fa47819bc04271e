import { expect, test } from 'vitest';
import { pointsMax } from './limits.ts';
import { noAppPoints, withPoint } from './restorePoint.ts';

test('the points of releases displace only each other, and never the one that a restore reads', () => {
  let all = withPoint(withPoint(noAppPoints, { id: 'asked', cause: 'request' }), { id: 'undo', cause: 'restore' });
  for (let i = 0; i < pointsMax.automatic + 2; i++) all = withPoint(all, { id: `r${i}`, cause: 'release' }, 'r0');

  expect(all.points.map(({ id }) => id).slice(0, 4)).toEqual(['asked', 'undo', 'r0', 'r3']);
  expect(all.points).toHaveLength(2 + pointsMax.automatic);
  expect(all.points.at(-1).number).toBe(all.next - 1);
});
