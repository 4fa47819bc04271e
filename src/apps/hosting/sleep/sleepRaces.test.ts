import { expect, test, vi } from 'vitest';
import { SleepWorld } from '../../../../test/fixtures/rigs/sleepWorld.ts';

test.each([1, 2, 3])('SLEEP-1: no client meets an instance that stops, with seed %i', (seed) => {
  const world = new SleepWorld(seed);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => world.nowMs);

  try {
    world.run(400);
  } finally {
    clock.mockRestore();
  }

  expect(world.failures).toEqual([]);
  expect(world.sleeps).toBeGreaterThan(5);
  expect(world.longestWaitMs).toBeLessThan(20_000);
});
