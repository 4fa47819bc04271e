// Prints: north: closed -> open, moisture 20, dry 30
import { loop, simulateLoops } from 'selfman/app';
import { attribute, wholeNumber } from 'selfman/component';

const irrigate = loop('irrigate', {
  everyMs: 5_000,
  attributes: { dry: attribute(wholeNumber({ min: 5, max: 80 }), 30) },
  initial: 'closed',
  safe: 'closed',
  measure: async ({ store, name }) => ({ moisture: (await store.get(name)).ok ? 20 : 0 }),
  decide: ({ moisture }, valve, { dry }) => (moisture < dry ? 'open' : moisture > dry + 10 ? 'closed' : valve),
  act: (valve, { tx, name }) => tx.put(`valve/${name}`, valve),
  damping: { samples: 3, cooldownMs: 60_000, reversalMs: 300_000 },
});

const decisions = simulateLoops({ loops: { north: irrigate }, durationMs: 120_000, measure: () => ({ moisture: 20 }) });
console.log(decisions.at(-1)?.text);
