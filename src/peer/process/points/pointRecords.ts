/** The changes of the records that keep restore points. */

import {
  type App,
  type AppPoints,
  dataOf,
  idOfRecord,
  isAmong,
  isOnlyCopyPoint,
  isRollingOut,
  isSettling,
  noAppPoints,
  type PastRestore,
  type PointData,
  pastRestoresMax,
  presentReleaseOf,
  quotaProblemOf,
  type RestorePoint,
  releaseOf,
  unusedReleasesWithData,
  usablePointsOf,
  withPastRestore,
  withPoint,
} from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { type AppState, pointsReadBy, readAppState } from '../workflows/index.ts';

/** The origin of a point. `release`: the number of the one that fits its data; missing: the present one. */
export interface PointOrigin
  extends Pick<RestorePoint, 'cause' | 'title' | 'by' | 'nextRelease' | 'ahead' | 'isBeforeUpgrade' | 'precedes'> {
  readonly release?: number | undefined;
}

/** Returns those whose releases still exist. */
export function pointsIn({ app, points = noAppPoints }: Pick<AppState, 'app' | 'points'>): AppPoints {
  return { ...points, points: usablePointsOf(app, points) };
}

/** Whether an operation in progress may need it. */
export function isNeeded(point: RestorePoint, { app, pointsInUse = [] }: AppState): boolean {
  const isOfRollout =
    app !== undefined && (isRollingOut(app) || isSettling(app)) && app.rollout!.to === point.nextRelease;

  return isOfRollout || pointsInUse.includes(point.id);
}

/** The advice after a failed release names its point. */
function isProtected(point: RestorePoint, state: AppState): boolean {
  const { phase, guard } = state.app?.rollout ?? {};
  const isAdvised = phase === 'back' && guard?.point === point.number;

  return isOnlyCopyPoint(point) || isAdvised || point.cause === 'copy' || isNeeded(point, state);
}

/** Stores the points, tells the volumes and databases which to keep, and ends all holds. */
export function storePoints(tx: RecordTransaction, state: AppState, all: AppPoints): void {
  const record = systemRecords.points.at(state.name);
  const stored = all.points.map((point) => ({ ...point, isProtected: isProtected(point, state) || undefined }));
  if (state.app === undefined) tx.delete(record);
  else tx.put(record, { ...all, points: stored });

  for (const set of state.sets) {
    if (set.kind === 'folder') continue;

    const own = stored.filter(({ parts }) => parts.some((part) => part.kind !== 'store' && part.data === set.id));
    const points = own.map((point) => ({ id: point.id, ...(point.isProtected && { isProtected: point.isProtected }) }));
    const next = { ...set, hold: undefined, points: points.length > 0 ? points : undefined };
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

/** Like `endHolds`, for a restore that ends. Its point needs no protection any more. One that has failed needs no undo. */
export async function endRestore(
  tx: RecordTransaction,
  name: string,
  end: PastRestore | { readonly undo: number | undefined },
): Promise<void> {
  const state = await readAppState(tx, name);
  const all = pointsIn(state);
  const left =
    'undo' in end
      ? { ...all, points: all.points.filter(({ number }) => number !== end.undo) }
      : withPastRestore(all, end);

  const read = state.workflows.flatMap(pointsReadBy);
  storePoints(tx, { ...state, pointsInUse: state.pointsInUse?.filter((id) => !read.includes(id)) }, left);
}

/** Notes that the restore of one part has begun, so that a restore to a later time takes no earlier point. */
export async function notePartRestore(tx: RecordTransaction, name: string): Promise<void> {
  const record = systemRecords.points.at(name);
  const all = (await tx.get(record)) ?? noAppPoints;

  tx.put(record, { ...all, partRestores: [...(all.partRestores ?? []), Date.now()].slice(-pastRestoresMax) });
}

/** Returns the stored point; undefined if it covers no data, or if its quota is full. */
export function addPoint(
  tx: RecordTransaction,
  state: AppState & { readonly app: App },
  { id, atMs, parts, uncovered }: PointData,
  { release: number = presentReleaseOf(state.app), ...origin }: PointOrigin,
): RestorePoint | undefined {
  const { app, pointsInUse = [] } = state;
  const taken = { id, atMs, parts, uncovered };
  const release = { number, atMs: releaseOf(app, number)!.atMs };
  const ahead = number === app.live ? app.ahead : origin.ahead;
  const point = { ...taken, ...origin, release, ahead, otherReleases: otherReleasesOf(app, number, taken) };

  const before = pointsIn(state);
  const isKept = parts.length > 0 && quotaProblemOf(app.name, before, origin.cause) === undefined;
  const all = isKept ? withPoint(before, point, app, pointsInUse) : before;
  storePoints(tx, state, all);

  return all.points.find((one) => one.id === id);
}

function otherReleasesOf(app: App, release: number, { parts }: PointData): RestorePoint['otherReleases'] {
  const own = dataOf(app, release);
  const others = parts.filter((part) => !isAmong(own, part));
  const candidates = [...new Set([app.live, ...unusedReleasesWithData(app)])].filter((one) => releaseOf(app, one));
  const needed = candidates.filter((one) => dataOf(app, one).some((part) => isAmong(others, part)));

  return needed.length === 0 ? undefined : needed;
}
