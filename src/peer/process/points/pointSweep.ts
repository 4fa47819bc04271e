import { asLastDeployed, lostPointSweepsMax, pointSweepsMax, type RestorePoint } from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import { readAppState } from '../workflows/index.ts';
import { pointsIn, storePoints } from './pointRecords.ts';
import { lostPartsOf } from './restorePlan.ts';

/** Counts the age of all points, and removes the old and the lost ones. `records` must be fenced. */
export async function sweepPoints(records: RecordStore): Promise<void> {
  const all = await records.list(systemRecords.points);
  const reports = await records.list(systemRecords.dataStates);
  if (!all.ok || !reports.ok) return;

  const sweep = async (tx: RecordTransaction, name: string): Promise<void> => {
    const state = await readAppState(tx, name);
    if (state.workflows.length > 0) return;

    const own = pointsIn(state);
    const isLost = (point: RestorePoint): boolean =>
      lostPartsOf(point, { app: asLastDeployed(state.app!), sets: state.sets, reports: reports.value }).length > 0;
    storePoints(tx, state, { ...own, points: own.points.flatMap((point) => afterSweep(point, isLost(point)) ?? []) });
  };

  for (const name of all.value.keys()) await records.transact((tx) => sweep(tx, name));
}

/** Returns undefined if the point goes. */
export function afterSweep(point: RestorePoint, isLost: boolean): RestorePoint | undefined {
  const sweeps = point.sweeps + 1;
  const lostSweeps = isLost ? (point.lostSweeps ?? 0) + 1 : 0;

  return sweeps > pointSweepsMax || lostSweeps > lostPointSweepsMax ? undefined : { ...point, sweeps, lostSweeps };
}
