import { expect, test } from 'vitest';
import { holdTicksMax, remoteShortageTicks } from '../limits.ts';
import { PointKeeper } from './pointKeeper.ts';

const mebibyte = 2 ** 20;
const spaceWith = (free) => ({ freeBytes: free * mebibyte, totalBytes: 2 ** 40 });
const roomy = spaceWith(10_000);

function keeperOf(record, order = {}) {
  const layer = {
    points: record.points?.map(({ id }) => id) ?? [],
    isHeld: false,
    get bytes() {
      return Object.fromEntries(this.points.map((id) => [id, 500 * mebibyte]));
    },
    remove(ids) {
      this.points = this.points.filter((id) => !ids.includes(id));
    },
    take(id, done) {
      this.points.push(id);
      this.isHeld = true;
      done(() => void (this.isHeld = false));
    },
  };

  return { layer, keeper: new PointKeeper(layer, { record, ...order }, () => undefined) };
}

const points = [{ id: 'a', isProtected: true }, { id: 'b' }, { id: 'c' }];

test('POINT-3: ordinary points go first, and protected ones only on a disk that is about to fill', () => {
  const { keeper } = keeperOf({ points });

  const removed = [10_000, 1_000, 300, 1_000, 300].map((free) => keeper.tick(spaceWith(free)));
  expect(removed).toEqual([undefined, 'b', 'c', undefined, 'a']);
});

test('the full disk of another copy removes one point at a time, until its report can show that', () => {
  const { keeper, layer } = keeperOf({ points }, { leastFreeBytes: 1_000 * mebibyte });

  for (let tick = 0; tick < remoteShortageTicks; tick++) keeper.tick(roomy);
  expect(layer.points).toEqual(['a', 'c']);
});

test('a hold ends with its phase, and its point goes unless the record keeps it', () => {
  const { keeper, layer } = keeperOf({ hold: { id: 'x', phase: 'holding' } });
  keeper.take('x');
  expect([keeper.hold.stage, layer.isHeld]).toEqual(['held', true]);

  keeper.follow({ record: { hold: { id: 'x', phase: 'releasing' } } });
  keeper.tick(roomy);
  expect([keeper.hold.stage, layer.isHeld, layer.points]).toEqual(['released', false, ['x']]);

  keeper.follow({ record: {} });
  keeper.tick(roomy);
  expect(layer.points).toEqual([]);
});

test('POINT-1: a hold that has ended by its time limit never counts as released', () => {
  const { keeper, layer } = keeperOf({ hold: { id: 'x', phase: 'holding' } });
  keeper.take('x');

  for (let tick = 0; tick <= holdTicksMax; tick++) keeper.tick(roomy);
  keeper.follow({ record: { hold: { id: 'x', phase: 'releasing' } } });
  expect([keeper.hold.stage, layer.isHeld]).toEqual(['broken', false]);
});
