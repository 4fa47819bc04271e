import { expect, test } from 'vitest';
import { runSeed } from '../run.ts';
import { scenarioNamed } from '../scenario.ts';
import { faultPlans } from './faultPlans.ts';

/** In this seed the instances crash before their release is live. */
const firstSeed = 55;

test.each(faultPlans.map((plan, i) => ({ ...plan, seed: firstSeed + i })))('$name, seed $seed', ({ cause, seed }) => {
  const { violations, seen } = runSeed(scenarioNamed('quarantine')!, seed);

  expect(violations).toEqual([]);
  expect(seen.includes('peer quarantined')).toBe(cause !== undefined);
});
