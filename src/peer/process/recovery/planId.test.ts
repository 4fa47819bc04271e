import { expect, test } from 'vitest';
import { planIdOf, snapshotsForPlan } from './planId.ts';

const [newSystem, newStore, database, system, store] = ['system', 'store', 'database', 'system', 'store'].map(
  (kind, i) => ({ kind, id: String(i).repeat(64) }),
);

test('a repeated rehearsal keeps its records and keys, although production has saved newer ones', () => {
  const all = [newSystem, newStore, database, system, store];

  expect(snapshotsForPlan(all, planIdOf(system, store))).toEqual([database, system, store]);
  expect(snapshotsForPlan(all, planIdOf(system, undefined))).toEqual([database, system]);
});

test('a plan with a pruned snapshot hides no other one', () => {
  for (const left of [system, store])
    expect(snapshotsForPlan([newSystem, newStore, left], planIdOf(system, store))).toHaveLength(3);
});
