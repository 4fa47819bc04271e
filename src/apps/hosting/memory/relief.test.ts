import { expect, test } from 'vitest';
import { MemoryWorld, megabyte } from '../../../../test/fixtures/rigs/memoryWorld.ts';

/** One instance begins on a, and then b joins. */
function worldWith(megabytesAt, otherMegabytes = 4_096) {
  const world = new MemoryWorld({ a: 1_024 });
  world.deploy({ name: 'shop', instances: 1, bytesAt: (seconds) => megabytesAt(seconds) * megabyte });
  world.run(20);
  world.join('b', otherMegabytes);

  return world;
}

const growing = (seconds) => Math.min(1_000, 100 + 2 * seconds);

test('a growing instance moves once, before it is killed', () => {
  const world = worldWith(growing);
  world.run(900);

  expect(world).toMatchObject({ kills: 0, moves: [{ app: 'shop', from: 'a', to: 'b' }] });
  expect(world.peersOf('shop')).toEqual(['b']);
});

test('the same instance is killed while the loop is held', () => {
  const world = worldWith(growing);
  world.mayRelieve = false;
  world.run(400);

  expect(world.kills).toBeGreaterThan(0);
  expect(world.moves).toEqual([]);
});

test('a jump that leaves the reserve free is no trend', () => {
  const world = worldWith((seconds) => (seconds < 200 ? 100 : 550));
  world.run(600);

  expect(world).toMatchObject({ kills: 0, moves: [] });
});

test('nothing moves to a machine that would be under pressure itself', () => {
  const world = worldWith((seconds) => (seconds < 100 ? 100 : 650), 1_100);
  world.run(600);

  expect(world).toMatchObject({ kills: 0, moves: [] });
});

test('a service returns after a loss, although no machine has room for its peak', () => {
  const world = new MemoryWorld({ a: 4_096 });
  world.deploy({
    name: 'shop',
    instances: 1,
    bytesAt: (seconds) => (seconds > 200 && seconds < 300 ? 2_000 : 100) * megabyte,
  });
  world.run(400);

  world.join('b', 1_024);
  world.lose('a');
  world.run(120);

  expect(world.peersOf('shop')).toEqual(['b']);
});
