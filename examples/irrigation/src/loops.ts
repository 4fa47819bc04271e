import { loop } from 'selfman/app';
import { must, type Store } from 'selfman/client';
import { attribute, wholeNumber } from 'selfman/component';
import { zones } from './field.ts';

/** Readings expire. So a silent sensor fails the measurement, and the loop falls back to its safe output. */
async function readSensor(store: Store<string, unknown>, name: string): Promise<number> {
  const reading = must(await store.get(`sensor/${name}`))?.value;
  if (typeof reading !== 'number') throw new Error(`the sensor ${name} is silent`);
  return reading;
}

/** Keeps the soil of one zone between `dry` and ten points more. */
export const irrigate = loop('irrigate', {
  everyMs: 5_000,
  attributes: { dry: attribute(wholeNumber({ min: 5, max: 80 }), 30) },
  initial: 'closed',
  safe: 'closed',
  measure: async ({ store, name }) => ({ moisture: await readSensor(store, name) }),
  decide: ({ moisture }, valve, { dry }) => (moisture < dry ? 'open' : moisture > dry + 10 ? 'closed' : valve),
  act: (valve, { tx, name }) => tx.put(`valve/${name}`, valve),
  damping: { samples: 3, cooldownMs: 60_000, reversalMs: 300_000 },
});

/** Manages the other loops: while water is short, it lets the soil get drier. It is slower than they are. */
export const tank = loop('tank', {
  everyMs: 30_000,
  initial: 'plenty',
  measure: async ({ store }) => ({ level: await readSensor(store, 'tank') }),
  decide: ({ level }, supply) => (level < 25 ? 'short' : level > 60 ? 'plenty' : supply),
  act: (supply, { tx }) => {
    for (const zone of zones) tx.set(`${zone}/@dry`, supply === 'short' ? 15 : 30);
  },
  damping: { samples: 4, cooldownMs: 600_000 },
});

export const loops = { ...Object.fromEntries(zones.map((zone) => [zone, irrigate])), tank };
