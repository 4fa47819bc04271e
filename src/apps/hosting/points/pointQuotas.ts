/** POINT-5: which restore points a new one pushes out. */

import type { PointCause } from '../../../management/httpApi/index.ts';
import { type App, releaseOf } from '../app.ts';
import { pointsMax } from './limits.ts';
import type { AppPoints, RestorePoint } from './restorePoint.ts';

type Quota = keyof typeof pointsMax;
type NewPoint = Omit<RestorePoint, 'number' | 'sweeps'>;

/** Whether it may have the only copy of writes of clients that a restore has discarded. */
export function isOnlyCopyPoint({ cause }: Pick<RestorePoint, 'cause'>): boolean {
  return cause === 'restore';
}

/** Returns why an application can get no further point with this cause. Nothing pushes such points out. */
export function quotaProblemOf(app: string, { points }: AppPoints, cause: PointCause): string | undefined {
  const count = points.filter((one) => one.cause === cause).length;
  const advice = 'Delete one with selfman points delete';
  if (cause === 'request' && count >= pointsMax.requested)
    return `${app} has ${pointsMax.requested} requested restore points. ${advice}`;

  const isFull = cause === 'restore' && count >= pointsMax.restores;
  return isFull
    ? `${app} has ${pointsMax.restores} restore points with writes that restores have discarded. ${advice}`
    : undefined;
}

/** Adds a point, and removes those beyond their quotas. `needed`: the ids of the points that operations read. */
export function withPoint(all: AppPoints, point: NewPoint, app: App, needed: readonly string[]): AppPoints {
  const added = { ...point, number: all.next, sweeps: 0 };
  const points = [...all.points, added];
  const isNeeded = (one: RestorePoint): boolean =>
    one === added ||
    needed.includes(one.id) ||
    (one.nextRelease !== undefined && one.nextRelease === added.nextRelease);

  const surplus = [...Map.groupBy(points, (one) => quotaOf(one, points, app))].flatMap(([quota, same]) => {
    const ordered = quota === 'failures' ? failuresInOrder(same) : same;
    return ordered.filter((one) => !isNeeded(one)).slice(0, Math.max(0, same.length - pointsMax[quota]));
  });

  return { ...all, next: all.next + 1, points: points.filter((one) => !surplus.includes(one)) };
}

/** The points of a rollout count as those of a failure until its release is live, so that no failure displaces others. */
function quotaOf(point: RestorePoint, all: readonly RestorePoint[], app: App): Quota {
  const { cause, nextRelease } = point;
  if (cause !== 'release') return quotasByCause[cause];
  if (point.isBeforeUpgrade) return 'upgrades';
  if (point.precedes === 'settings') return 'settings';

  const hasServed = all.some((one) => one.cause === 'release' && one.release.number === nextRelease);
  return hasServed || releaseOf(app, nextRelease!)?.wasLive ? 'releases' : 'failures';
}

const quotasByCause = {
  request: 'requested',
  restore: 'restores',
  conversion: 'releases',
  failure: 'failures',
  copy: 'copies',
} as const;

/** Returns the order of removal. Later points go first, because the first run of a migration has changed the data. */
function failuresInOrder(points: readonly RestorePoint[]): readonly RestorePoint[] {
  const beforeMigrations = points.filter(({ precedes }) => precedes === 'migration');

  return [...points.filter((one) => !beforeMigrations.includes(one)), ...beforeMigrations.toReversed()];
}
