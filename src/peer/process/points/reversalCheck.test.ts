import { expect, test } from 'vitest';
import { reversalObstacleOf } from './reversalCheck.ts';

const gib = 2 ** 30;
const volume = { id: 'v', primary: 'a', term: 2, copies: ['a', 'b'] };
const state = { term: 2, points: ['x', 'y', 'z'], figures: { points: { x: 9 * gib, y: gib, z: gib } } };

function obstacleFor(point, change = {}) {
  return reversalObstacleOf(volume, point, [
    { peer: 'a', freeBytes: 99 * gib, volumes: { v: { ...state, ...change } } },
    { peer: 'b', freeBytes: 3 * gib },
    { peer: 'c', freeBytes: 0 },
  ]);
}

test('each copy needs room for all that has changed since the point', () => {
  expect(obstacleFor('y')).toBeUndefined();
  expect(obstacleFor('x').reason).toContain('needs up to 11.5 GiB, and the disk of b has 3');
});

test('only the present primary can say that the point is there', () => {
  expect(obstacleFor('y', { term: 1 })).toMatchObject({ kind: 'passing' });
  expect(obstacleFor('y', { points: undefined })).toMatchObject({ kind: 'passing' });
  expect(obstacleFor('y', { points: ['z'] })).toEqual({ reason: 'it no longer has that restore point' });
});
