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

test('a plan with a weekly backup of the store gets no changes of later backups', () => {
  const place = (hour: number) => ({ system: 's', chain: 1, fromMs: hour * 3_600_000, toMs: hour * 3_600_000 });
  const weekly = { ...store, data: 'store', ...place(1) };
  const latest = { ...newStore, data: 'store', ...place(200) };
  const changes = { kind: 'changes', data: 'changes', id: 'c', ...place(200) };
  const all = [changes, latest, system, weekly];

  expect(snapshotsForPlan(all, planIdOf(system, weekly))).toEqual([system, weekly]);
  expect(snapshotsForPlan(all, planIdOf(system, latest))).toEqual([changes, latest, system]);
});
