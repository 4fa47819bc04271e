/** `release`, `restore` and `conversion`: it was taken before one. `failure`: after a release had failed. `copy`: for another application. */
export type PointCause = 'request' | 'release' | 'restore' | 'conversion' | 'failure' | 'copy';

/** A database, a folder or a Redis store, by `APP.SERVICE`. */
export interface PartReport {
  readonly kind: 'database' | 'folder' | 'store';
  readonly name: string;
}

/** Data that is left out. `reason` is a clause. */
export interface UncoveredReport extends PartReport {
  readonly reason: string;
}

/** A restore point, as `/apps/:name/points` shows it. */
export interface PointReport {
  readonly app: string;
  /** Such as `p3`. */
  readonly name: string;
  /** In milliseconds since 1970. */
  readonly atMs: number;
  readonly cause: PointCause;
  /** Such as `before v7`, or the note of its requester. */
  readonly title: string;
  readonly by: string;
  readonly release: number;
  readonly parts: readonly PartReport[];
  readonly uncovered: readonly UncoveredReport[];
  /** The parts that it had, and that are gone. */
  readonly lost: readonly UncoveredReport[];
  /** What it takes on each copy of its volumes. */
  readonly bytes: number;
  /** It goes last when a disk fills: an operation needs it, or it has writes that a restore has discarded. */
  readonly isProtected: boolean;
}

/** What the restore of an application would do. */
export interface RestorePlanReport {
  /** The moment that it reaches, in milliseconds since 1970, and the point if it uses one. */
  readonly atMs: number;
  readonly point?: string | undefined;
  readonly release: number;
  readonly parts: readonly PartReport[];
  /** Data that keeps its present state. */
  readonly uncovered: readonly UncoveredReport[];
  /** All of that in sentences. */
  readonly lines: readonly string[];
}
