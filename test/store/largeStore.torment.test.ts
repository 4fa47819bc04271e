import { expect, test } from 'vitest';
import { sized } from '../fixtures/size.ts';

// The same run as `npm run bench -- autopilot largeStore`, which measures its speed.
const { growLargeStore } = await import(new URL('../../bench/autopilot/largeStore.mjs', import.meta.url).href);

/** Each has 1 KB. */
const keys = sized({ small: 400_000, large: 2_000_000 });

test('a store of many cells grows from three to five peers and loses two, without a command, and says why truly', async () => {
  const { held, spread, healed, missing, answers, differences } = await growLargeStore(keys);
  expect([held.errors, spread.errors, healed.errors]).toEqual([0, 0, 0]);
  expect(missing).toBe(0);
  expect(answers).toBeGreaterThan(10);
  expect(differences).toEqual([]);
}, 3_600_000);
