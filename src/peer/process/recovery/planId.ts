import { changesAfter, type Snapshot } from '../../../management/backup/index.ts';

/** A plan is known by the snapshots of its records and its keys, which a repeated command must not exchange. */
export function planIdOf(system: Snapshot, store: Snapshot | undefined): string {
  return system.id + (store?.id ?? '');
}

/** Leaves out the other snapshots of records and keys, so that the same plan results. Returns all if one of its own is gone. */
export function snapshotsForPlan(all: readonly Snapshot[], planId: string): readonly Snapshot[] {
  const system = all.find(({ id, kind }) => kind === 'system' && planId.startsWith(id));
  const store = all.find(({ id, kind }) => kind === 'store' && planId.endsWith(id));
  if (system === undefined || planIdOf(system, store) !== planId) return all;

  // Only the later backups of the store show that an old one has outlived its changes.
  const hasChanges = store === undefined || changesAfter(all, store).length > 0;
  const leftOut = hasChanges ? ['system', 'store'] : ['system', 'store', 'changes'];

  return all.filter((one) => one === system || one === store || !leftOut.includes(one.kind));
}
