/** The state by which a rollout takes its restore points, and takes its data back (docs/internals/restore-points.md). */
import type { App, Rollout } from '../app.ts';

/**
 * `checking`: the old instances serve until a point is possible. `saving`: the point before all else is due. `beside`: the new release runs beside the old one. `stopping`: the old
 * instances with data end. `saving-last`: the point after that is due. `started`: their successors run. After a failure,
 * `undoing`: the restore is due; or `ending` and `keeping`: the failed instances end, and the point after that is due.
 */
export type GuardStage =
  | 'new'
  | 'checking'
  | 'saving'
  | 'beside'
  | 'stopping'
  | 'saving-last'
  | 'started'
  | 'undoing'
  | 'ending'
  | 'keeping'
  | 'over';

export interface Guard {
  readonly stage: GuardStage;
  /** The application was removed in this state. Its first point has that, and no release serves meanwhile. */
  readonly former?: Pick<App, 'live' | 'ahead'> | undefined;
  /**
   * UPDATE-2: the new release runs only after a point of all data, and never beside the old one. Its workflow admits the
   * clients once it `isReady`, and has served its pages.
   */
  readonly isExclusive?: true;
  readonly isReady?: true;
  /** POINT-6: the new release waits for its points, and does not begin without them. `isChecked`: one is possible. */
  readonly isRequired?: true | undefined;
  readonly isChecked?: true;
  /** The stage `beside` has been reached. */
  readonly hasBegun?: true;
  /** The services that have no instances in this stage. */
  readonly stopped?: readonly string[] | undefined;
  /** Those of them that also wait until clients are admitted. */
  readonly workers?: readonly string[] | undefined;
  /** POINT-2: why a failure does not take the data back, as a clause. Without one, nobody else reaches the data. */
  readonly obstacle?: string | undefined;
  /** The numbers of its first point, and of the one after `stopping`. */
  readonly point?: number | undefined;
  readonly lastPoint?: number | undefined;
  /** The data has gone back to `lastPoint`. */
  readonly isUndone?: true;
  /** After a failure: the services that an earlier one had left ahead. */
  readonly formerlyAhead?: readonly string[];
  /** Sentences for the operator. */
  readonly notes?: readonly string[];
}

/** The owner of the stop during the restore of an application. It outlasts an abandoned one (OPS-10). */
export const restoreStop = 'restore';

/** The start of the reason of a rollout that has ended before anything of its release ran. */
export const notBegun = 'it was not begun, because ';

function isIn({ rollout }: App, stages: readonly GuardStage[]): boolean {
  return rollout?.guard !== undefined && stages.includes(rollout.guard.stage);
}

/** Whether nothing of the new release may run yet. */
export function isHeldBack({ guard }: Rollout): boolean {
  return guard !== undefined && guard.stage !== 'over' && guard.stage !== 'started' && !guard.hasBegun;
}

/** Whether the phases of the rollout wait. */
export function isWaitingForPoint(app: App): boolean {
  return isIn(app, ['new', 'checking', 'saving', 'stopping', 'saving-last']);
}

/** POINT-2: whether clients, jobs and workers are kept from the application. */
export function isClosed(app: App): boolean {
  return isIn(app, ['stopping', 'saving-last', 'started', 'undoing']) && app.rollout!.guard!.obstacle === undefined;
}

/** UPDATE-2: whether the release of an update may be working on the data, which goes back if it fails. */
export function isUncheckedUpdate(app: App): boolean {
  return app.rollout?.guard?.isExclusive === true && isClosed(app);
}

/** Whether the rollout has failed, and it is still open what happens to the data. */
export function isSettling(app: App): boolean {
  return isIn(app, ['undoing', 'ending', 'keeping']);
}

export function needsWorkflow(app: App): boolean {
  return isIn(app, ['checking', 'saving', 'saving-last', 'undoing', 'keeping']);
}

export function withGuard(app: App, change: Partial<Guard>, notes: readonly string[] = []): App {
  const guard = app.rollout!.guard!;
  const next = { ...guard, ...change, notes: [...new Set([...(guard.notes ?? []), ...notes])] };

  return { ...app, rollout: { ...app.rollout!, guard: next } };
}

/** Ends a rollout whose failure could not be undone. `obstacle` is a clause. */
export function withoutBeginning(app: App, obstacle: string, wallMs: number): App {
  const ended = withGuard(app, { stage: 'over', stopped: undefined, point: undefined });

  return { ...ended, rollout: { ...ended.rollout!, phase: 'back', sinceMs: wallMs, reason: notBegun + obstacle } };
}

/** POINT-2: called before somebody else may write. The application is open from then on. */
export function withObstacle(app: App, obstacle: string): App {
  if (!isClosed(app) || isSettling(app)) return app;

  const { stage, stopped } = app.rollout!.guard!;
  return withGuard(app, { obstacle, workers: undefined, stopped: stage === 'started' ? undefined : stopped });
}

/** Returns the release of a service while the application has the release `base`. */
export function releaseOfService({ live, ahead }: App, base: number, service: string): number {
  return base === live && ahead !== undefined && Object.hasOwn(ahead, service) ? ahead[service]! : base;
}
