/** The changes of the records that keep restore points. */
import {
  type App,
  type AppPoints,
  idOfRecord,
  isOnlyCopyPoint,
  isRollingOut,
  isSettling,
  noAppPoints,
  type PastRestore,
  type PointData,
  type RestorePoint,
  releaseOf,
  unusedReleasesWithData,
  usablePointsOf,
  withPastRestore,
  withPoint,
} from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { type AppState, readAppState } from '../workflows/index.ts';
import { dataOf, isAmong, presentReleaseOf } from './coverage.ts';
import type { TakenPoint } from './pointTaker.ts';

/** The origin of a point. `release`: the number of the one that fits its data; missing: the present one. */
export interface PointOrigin
  extends Pick<RestorePoint, 'cause' | 'title' | 'by' | 'nextRelease' | 'ahead' | 'isBeforeUpgrade'> {
  readonly release?: number | undefined;
}

/** Returns those whose releases still exist. */
export function pointsIn({ app, points = noAppPoints }: Pick<AppState, 'app' | 'points'>): AppPoints {
  return { ...points, points: usablePointsOf(app, points) };
}

/** Returns the id of the point that a restore in progress reads. */
export function restoredPointIn({ workflows }: Pick<AppState, 'workflows'>): string | undefined {
  const restore = workflows.find(({ kind }) => kind === 'app-restore');

  return (restore?.input as { readonly plan: { readonly point?: { readonly id: string } } } | undefined)?.plan.point
    ?.id;
}

/** Whether an operation in progress may need it. */
export function isNeeded(point: RestorePoint, state: AppState): boolean {
  const { app } = state;
  const isOfRollout =
    app !== undefined && (isRollingOut(app) || isSettling(app)) && app.rollout!.to === point.nextRelease;

  return isOfRollout || point.id === restoredPointIn(state);
}

export function isProtected(point: RestorePoint, state: AppState): boolean {
  return isOnlyCopyPoint(point) || isNeeded(point, state);
}

/** Stores the points, tells the volumes which to keep, and ends all holds. */
export function storePoints(tx: RecordTransaction, state: AppState, all: AppPoints): void {
  const record = systemRecords.points.at(state.name);
  if (state.app === undefined) tx.delete(record);
  else tx.put(record, all);

  for (const set of state.sets) {
    if (set.kind === 'folder') continue;

    const own = all.points.filter(({ parts }) => parts.some((part) => part.kind === 'folder' && part.data === set.id));
    const points = own.map((point) => ({
      id: point.id,
      ...(isProtected(point, state) && ({ isProtected: true } as const)),
    }));
    const next = {
      ...set,
      hold: undefined,
      ...(set.kind === 'volume' && { points: points.length > 0 ? points : undefined }),
    };
    if (JSON.stringify(next) !== JSON.stringify(set)) tx.put(systemRecords.data.at(idOfRecord(set)), next);
  }
}

/** Ends the holds of a point that has failed, and renews the protection of the others. */
export async function endHolds(tx: RecordTransaction, name: string): Promise<void> {
  const state = await readAppState(tx, name);

  storePoints(tx, state, pointsIn(state));
}

/** Removes points for copies by their titles. They stay while another operation may be taking one. */
export async function dropPointsOfCopies(
  tx: RecordTransaction,
  name: string,
  titles: readonly string[],
): Promise<void> {
  const state = await readAppState(tx, name);
  const all = pointsIn(state);
  const points = all.points.filter(({ cause, title }) => cause !== 'copy' || !titles.includes(title));

  if (points.length < all.points.length && state.workflows.length === 0) storePoints(tx, state, { ...all, points });
}

/** Like `endHolds`, and removes the point of a release that never ran. A later one gets its number. */
export async function dropPoint(tx: RecordTransaction, name: string, number: number | undefined): Promise<void> {
  const state = await readAppState(tx, name);
  const all = pointsIn(state);

  storePoints(tx, state, { ...all, points: all.points.filter((point) => point.number !== number) });
}

/** Like `endHolds`, for a restore that ends. Its point needs no protection any more. */
export async function endRestore(tx: RecordTransaction, name: string, done?: PastRestore): Promise<void> {
  const state = await readAppState(tx, name);
  const all = pointsIn(state);

  storePoints(tx, { ...state, workflows: [] }, done === undefined ? all : withPastRestore(all, done));
}

/** Returns the stored point; undefined if it covers no data. */
export function addPoint(
  tx: RecordTransaction,
  state: AppState & { readonly app: App },
  { unchanged: _unchanged, ...taken }: TakenPoint,
  { release: number = presentReleaseOf(state.app), ...origin }: PointOrigin,
): RestorePoint | undefined {
  const { app } = state;
  const release = { number, atMs: releaseOf(app, number)!.atMs };
  const ahead = number === app.live ? app.ahead : origin.ahead;
  const point = { ...taken, ...origin, release, ahead, otherReleases: otherReleasesOf(app, number, taken) };
  const all = taken.parts.length === 0 ? pointsIn(state) : withPoint(pointsIn(state), point, restoredPointIn(state));
  storePoints(tx, state, all);

  return all.points.find(({ id }) => id === taken.id);
}

function otherReleasesOf(app: App, release: number, { parts }: PointData): RestorePoint['otherReleases'] {
  const own = dataOf(app, release);
  const others = parts.filter((part) => !isAmong(own, part));
  const candidates = [...new Set([app.live, ...unusedReleasesWithData(app)])].filter((one) => releaseOf(app, one));
  const needed = candidates.filter((one) => dataOf(app, one).some((part) => isAmong(others, part)));

  return needed.length === 0 ? undefined : needed;
}
