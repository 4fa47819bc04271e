/** Runs the loops for a week of virtual time, and prints what they did. */
import { simulateLoops } from 'selfman/app';
import { Field } from './field.ts';
import { loops } from './loops.ts';

const field = new Field();
const decisions = simulateLoops({
  loops,
  durationMs: 7 * 24 * 3_600_000,
  advance: (elapsedMs, { values }) =>
    field.advance(elapsedMs / 60_000, (zone) => values.get(`valve/${zone}`) === 'open'),
  measure: (name, { random }) => ({ [name === 'tank' ? 'level' : 'moisture']: field.read(name, random()) }),
});

for (const name of Object.keys(loops)) {
  const own = decisions.filter((decision) => decision.name === name);
  const unusual = own.filter(({ state }) => state !== 'done').length;
  console.log(`${own.length} decisions, ${unusual} of them advice or failures. The last: ${own.at(-1)?.text}`);
}
