import {
  asLastDeployed,
  lostPartsOf,
  lostPointSweepsMax,
  pointSweepsMax,
  type RestorePoint,
} from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { readAppState } from '../workflows/index.ts';
import { readPlaces } from './planInput.ts';
import { pointsIn, storePoints } from './pointRecords.ts';

/** Counts the age of all points, and removes the old and the lost ones. `records` must be fenced. */
export async function sweepPoints(records: RecordStore, root: Pick<Root, 'records' | 'state'>): Promise<void> {
  const all = await records.list(systemRecords.points);
  const places = await readPlaces(root);
  if (!all.ok || !places.ok) return;

  const sweep = async (tx: RecordTransaction, name: string): Promise<void> => {
    const state = await readAppState(tx, name);
    if (state.workflows.length > 0) return;

    const own = pointsIn(state);
    const isLost = (point: RestorePoint): boolean =>
      lostPartsOf(point, { ...places.value, app: asLastDeployed(state.app!), sets: state.sets }).length > 0;
    const points = own.points.flatMap((point) =>
      state.pointsInUse?.includes(point.id) ? point : (afterSweep(point, isLost(point)) ?? []),
    );
    storePoints(tx, state, { ...own, points });
  };

  for (const name of all.value.keys()) await records.transact((tx) => sweep(tx, name));
}

/** Returns undefined if the point goes. */
export function afterSweep(point: RestorePoint, isLost: boolean): RestorePoint | undefined {
  const sweeps = point.sweeps + 1;
  const lostSweeps = isLost ? (point.lostSweeps ?? 0) + 1 : 0;

  return sweeps > pointSweepsMax || lostSweeps > lostPointSweepsMax ? undefined : { ...point, sweeps, lostSweeps };
}
