import { expect, test } from 'vitest';
import { sized } from '../fixtures/size.ts';

// The page of the loops promises calm. The simulated system and its clients are those of `npm run bench -- autopilot`.
const { LoadedSystem, skewed } = await import(new URL('../../bench/autopilot/loadedSystem.mjs', import.meta.url).href);
const keys = 10_000;
const settlingMinutes = 20;
const calmMinutes = 40;

test.each(Array.from({ length: sized({ small: 2, large: 20 }) }, (_, i) => i + 1))(
  'under a steady load the cells stay as they are, and no leader returns (seed %i)',
  (seed) => {
    const system = new LoadedSystem({ seed, peers: 5, keys, isOn: true });
    system.load(0.4, skewed(keys));
    system.run(settlingMinutes);
    const borders = () => system.cells().map(({ from }: { from: string }) => from);
    const settled = borders();
    const returnsBefore = system.returns;
    const seen = new Set<string>();
    system.run(calmMinutes, () => seen.add(borders().join()));
    expect([...seen]).toEqual([settled.join()]);
    expect(borders()).toEqual(settled);
    expect(system.returns - returnsBefore).toBe(0);
    expect(system.done).toBeGreaterThan(10_000);
  },
  1_800_000,
);
