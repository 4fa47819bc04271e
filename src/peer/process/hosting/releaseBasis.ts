import {
  type App,
  asLastDeployed,
  needsGuard,
  noAppPoints,
  type Release,
  type Rollout,
  releasesOfPoints,
  removalOf,
  usablePointsOf,
} from '../../../apps/hosting/index.ts';
import type { AppState } from '../workflows/index.ts';

/** The earlier releases and the guard of a new release. */
export interface ReleaseBasis {
  /** The releases that it follows, and the numbers of those that must stay. */
  readonly releases: readonly Release[];
  readonly needed: readonly number[];
  readonly guard?: Rollout['guard'];
}

/** A removed application keeps its releases while a point needs them, and its data gets a point before it is used again. */
export function releaseBasisOf(
  app: App,
  { points = noAppPoints, sets }: Pick<AppState, 'points' | 'sets'>,
  allowsPoints: boolean,
): ReleaseBasis {
  const needed = releasesOfPoints(usablePointsOf(app, points));
  const unsaved = app.rollout?.guard?.stage === 'saving' ? app.rollout.guard.former : undefined;
  if (unsaved !== undefined && removalOf(app) === undefined) return afterRemoval(app.releases, needed, unsaved);

  const former = asLastDeployed(app);
  const isGuarded = allowsPoints && needsGuard(former);
  if (removalOf(app) === undefined)
    return { releases: app.releases, needed, guard: isGuarded ? { stage: 'new' } : undefined };

  const { live, ahead, releases } = former;
  const hasData = needed.length > 0 || sets.some(({ kind }) => kind !== 'folder');
  if (!isGuarded || !hasData) return { releases: needed.length > 0 ? releases : [], needed };

  return afterRemoval(releases, needed, { live, ahead });
}

function afterRemoval(
  releases: readonly Release[],
  needed: readonly number[],
  former: Pick<App, 'live' | 'ahead'>,
): ReleaseBasis {
  const ofFormer = [former.live, ...Object.values(former.ahead ?? {})];

  return { releases, needed: [...needed, ...ofFormer], guard: { stage: 'saving', former } };
}
