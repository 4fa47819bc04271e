import { expect, test } from 'vitest';
import { MemoryWorld, megabyte } from '../../../../test/fixtures/rigs/memoryWorld.ts';
import { shortagesIn } from './survival.ts';

/** Each machine has room for one of the applications. */
function worldWith(priorities: Record<string, number>) {
  const world = new MemoryWorld({ a: 1_024, b: 1_024, c: 1_024 });

  for (const [name, priority] of Object.entries(priorities)) {
    world.deploy({ name, priority, instances: 1, bytesAt: () => 450 * megabyte });
    world.run(30);
  }

  return world;
}

test('a system with a spare machine has no shortage, and a full one names each service', () => {
  const roomy = worldWith({ shop: 0, blog: 0 });
  expect(shortagesIn(roomy.apps, roomy.hosts).size).toBe(0);

  const full = worldWith({ shop: 0, blog: 0, wiki: 0 });
  const shortages = shortagesIn(full.apps, full.hosts);
  expect([...shortages.keys()].sort()).toEqual(['blog.web', 'shop.web', 'wiki.web']);
  expect(shortages.get('shop.web')).toMatchObject({ peers: full.peersOf('shop'), lacks: 'memory' });
});

test('after a loss one lower priority gives way, and returns with the machine', () => {
  const world = worldWith({ shop: 10, blog: 10, wiki: 0 });
  const [lost] = world.peersOf('shop');
  const taken = world.peersOf('wiki');

  world.lose(lost);
  world.run(120);
  expect(world).toMatchObject({ kills: 0, evictions: ['wiki'] });
  expect([world.peersOf('shop'), world.peersOf('wiki')]).toEqual([taken, []]);

  world.join(lost, 1_024);
  world.run(60);
  expect(world.peersOf('wiki')).toEqual([lost]);
});

test('an equal priority stops nothing', () => {
  const world = worldWith({ shop: 0, blog: 0, wiki: 0 });

  world.lose(world.peersOf('shop')[0]);
  world.run(120);

  expect(world).toMatchObject({ kills: 0, evictions: [] });
  expect(world.peersOf('shop')).toEqual([]);
});

test.each(['shop wiki blog', 'shop blog wiki'])('only the lowest priority gives way, in the order %s', (order) => {
  const priorities = { shop: 10, blog: 5, wiki: 0 };
  const world = worldWith(Object.fromEntries(order.split(' ').map((name) => [name, priorities[name]])));

  world.lose(world.peersOf('shop')[0]);
  world.run(120);

  expect(world.evictions).toEqual(['wiki']);
});

test('a small instance stays if a large one has to go anyway', () => {
  const world = new MemoryWorld({ a: 1_024 });
  world.deploy({ name: 'tiny', priority: 0, instances: 1, bytesAt: () => 30 * megabyte });
  world.deploy({ name: 'blog', priority: 1, instances: 1, bytesAt: () => 450 * megabyte });
  world.run(30);
  world.join('b', 1_024);
  world.deploy({ name: 'shop', priority: 10, instances: 1, bytesAt: () => 450 * megabyte });
  world.run(30);

  world.lose('b');
  world.run(120);

  expect(world.evictions).toEqual(['blog']);
});

test('on a full system, a lower priority gives way for a release', () => {
  const world = worldWith({ shop: 10, blog: 5, wiki: 0 });

  world.deploy({ name: 'shop', priority: 10, instances: 1, bytesAt: () => 450 * megabyte });
  world.run(30);

  expect(world).toMatchObject({ kills: 0, evictions: ['wiki'] });
  expect(world.peersOf('shop')).toHaveLength(2);
});
