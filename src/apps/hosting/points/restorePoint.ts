/** The record of the restore points of an application (docs/internals/restore-points.md). */
import type { PointCause } from '../../../management/httpApi/index.ts';
import { type App, type Release, releaseOf } from '../app.ts';
import { asLastDeployed } from '../removal.ts';
import type { Data } from '../rollout/leftData.ts';
import type { PointMark } from './holds.ts';
import { pastRestoresMax } from './limits.ts';

/** The peer whose local backup has a part. `isOnly`: no other backup has it. */
export interface LocalPlace {
  readonly local?: { readonly peer: string; readonly isOnly: boolean } | undefined;
}

/** `data` is the id of the volume or the database. */
export type PointPart =
  | { readonly kind: 'folder'; readonly name: string; readonly data: string }
  | ({ readonly kind: 'database'; readonly name: string; readonly data: string; readonly lineage: string } & PointMark &
      LocalPlace)
  | ({ readonly kind: 'store'; readonly name: string; readonly version: number } & LocalPlace);

/** Data that a point or a restore leaves out. `reason` is a clause. */
export interface Uncovered extends Data {
  readonly reason: string;
}

/** The data of an application at one moment. */
export interface PointData {
  /** Random. Volumes and the logs of databases know the point by it. */
  readonly id: string;
  /** In milliseconds since 1970, on the clock of the peer that took it. It only describes the point. */
  readonly atMs: number;
  readonly parts: readonly PointPart[];
  readonly uncovered: readonly Uncovered[];
}

export interface RestorePoint extends PointData {
  /** Counts the points of an application. Operators write `p3`. */
  readonly number: number;
  readonly cause: PointCause;
  /** Such as `before v7`, or the note of an operator. */
  readonly title: string;
  readonly by: string;
  /** The release that fits the data. Its time tells it from that of a later application with the same name. */
  readonly release: Pick<Release, 'number' | 'atMs'>;
  readonly ahead?: App['ahead'];
  /** The releases with those of its parts that `release` does not use. A restore has replaced these parts. */
  readonly otherReleases?: readonly number[] | undefined;
  /** The release whose rollout has taken it. */
  readonly nextRelease?: number | undefined;
  /** It has the former major version of a database. Later releases do not push it out. */
  readonly isBeforeUpgrade?: true;
  /** Its `nextRelease` only changes settings, or has a release command to run. */
  readonly precedes?: 'settings' | 'migration' | undefined;
  /** It goes last when a disk fills, and its loss raises a condition. */
  readonly isProtected?: true | undefined;
  /** The hourly sweeps since it was taken, and those that have found a part missing. */
  readonly sweeps: number;
  readonly lostSweeps?: number;
}

/** A restore of an application that has succeeded. Times are in milliseconds since 1970. */
export interface PastRestore {
  readonly endedMs: number;
  /** The moment and the release that it has brought back. */
  readonly toMs: number;
  readonly release: number;
}

export interface AppPoints {
  readonly next: number;
  /** The oldest first. */
  readonly points: readonly RestorePoint[];
  readonly restores?: readonly PastRestore[] | undefined;
  /** When the last restores of single parts began, in milliseconds since 1970. */
  readonly partRestores?: readonly number[] | undefined;
}

export const noAppPoints: AppPoints = { next: 1, points: [] };

export function pointNameOf(number: number): string {
  return `p${number}`;
}

/** Returns the points whose releases the application has, also while it is removed. */
export function usablePointsOf(app: App | undefined, { points }: AppPoints): readonly RestorePoint[] {
  return points.filter(({ release }) => app && releaseOf(asLastDeployed(app), release.number)?.atMs === release.atMs);
}

export function withPastRestore(all: AppPoints, restore: PastRestore): AppPoints {
  return { ...all, restores: [...(all.restores ?? []), restore].slice(-pastRestoresMax) };
}

/** Returns the numbers of the releases that must stay for these points. */
export function releasesOfPoints(points: readonly RestorePoint[]): readonly number[] {
  return points.flatMap(({ release, ahead, otherReleases = [] }) => [
    release.number,
    ...Object.values(ahead ?? {}),
    ...otherReleases,
  ]);
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    points: AppPoints;
    /** The words for it, such as `selfman proxy`. */
    sessions: string;
  }
}
