import { expect, test } from 'vitest';
import { heavyLoadKeptMs } from './limits.ts';
import { RecentLoad } from './recentLoad.ts';

function setUp() {
  let nowMs = 0;
  let commands = 0;
  const load = new RecentLoad(async () => commands);

  return async (seconds: number, perSecond: number) => {
    let wasHeavy = false;
    for (let i = 0; i < seconds; i++) {
      nowMs += 1_000;
      commands += perSecond;
      wasHeavy = await load.wasHeavy(nowMs);
    }
    return wasHeavy;
  };
}

test('a burst counts for minutes, and a trickle never does', async () => {
  const pass = setUp();

  expect(await pass(600, 50)).toBe(false);
  await pass(4, 1_000);
  expect(await pass(60, 0)).toBe(true);
  expect(await pass(heavyLoadKeptMs / 1_000, 0)).toBe(false);
});
