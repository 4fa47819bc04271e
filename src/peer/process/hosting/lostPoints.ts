import {
  type App,
  isDataSet,
  isOnlyCopyPoint,
  type LostPart,
  lostPartsOf,
  noAppPoints,
  presenceIn,
  type RestorePoint,
  usablePointsOf,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';

/** A protected or advised restore point that cannot be restored. */
export interface LostPoint {
  readonly number: number;
  readonly isProtected: boolean;
  readonly parts: readonly LostPart[];
}

/** Returns them by the names of the applications. Most systems have none to look for, and need only one read. */
export async function readLostPoints(
  { records, state }: Pick<Root, 'records' | 'state'>,
  apps: readonly App[],
): Promise<Result<ReadonlyMap<string, readonly LostPoint[]>, string>> {
  const all = await records.list(systemRecords.points);
  if (!all.ok) return failure(unreachable);

  const watched = apps.flatMap((app) =>
    usablePointsOf(app, all.value.get(app.name) ?? noAppPoints)
      .filter((point) => isWatched(point, app))
      .map((point) => ({ app, point })),
  );
  if (watched.length === 0) return success(new Map());

  const [data, localStores, { view }] = await Promise.all([
    records.list(systemRecords.data),
    records.get(systemRecords.localStores),
    state(),
  ]);
  if (!data.ok || !localStores.ok) return failure(unreachable);

  const stored = [...data.value.values()];
  const reports = new Map(stored.flatMap((one) => (one.kind === 'peer' ? [[one.peer, one] as const] : [])));
  const places = { sets: stored.filter(isDataSet), reports, localStores: localStores.value, peers: presenceIn(view) };

  const lost = new Map<string, readonly LostPoint[]>();
  for (const { app, point } of watched) {
    const parts = lostPartsOf(point, { ...places, app });
    const found = { number: point.number, isProtected: isOnlyCopyPoint(point) || point.isProtected === true, parts };
    if (parts.length > 0) lost.set(app.name, [...(lost.get(app.name) ?? []), found]);
  }
  return success(lost);
}

function isWatched(point: RestorePoint, { rollout }: App): boolean {
  const isAdvised = rollout?.phase !== 'live' && rollout?.guard?.point === point.number;

  return isAdvised || isOnlyCopyPoint(point);
}
