import {
  type App,
  asLastDeployed,
  dataNameOf,
  hasEnded,
  needsGuard,
  noAppPoints,
  type Release,
  type ReleaseContent,
  type Rollout,
  releaseOf,
  releasesOfPoints,
  removalOf,
  usablePointsOf,
  withRelease,
  withUnchanged,
} from '../../../apps/hosting/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { AppState } from '../workflows/index.ts';

/** The earlier releases and the guard of a new release. */
export interface ReleaseBasis {
  /** The releases that it follows, and the numbers of those that must stay. */
  readonly releases: readonly Release[];
  readonly needed: readonly number[];
  readonly guard?: Rollout['guard'];
}

export interface NextRelease {
  readonly content: ReleaseContent;
  /** Without a guard it gets the usual one. */
  readonly origin: Parameters<typeof withRelease>[3];
  /** All peers know restore points. */
  readonly allowsPoints: boolean;
}

/** Returns the application with a new release, whose rollout begins. */
export function withNextRelease(
  state: AppState & { readonly app: App },
  { content, origin, allowsPoints }: NextRelease,
  seal: SecretSeal,
): App {
  const { app, placed } = state;
  const services = withUnchanged(content, releaseOf(app, app.live), (a, b) => seal.isSame(a, b));
  const running = placed.runs.filter((run) => !hasEnded(run)).map((run) => run.release);
  const { releases, guard, needed } = releaseBasisOf(app, state, allowsPoints);
  const kept = [...running, ...needed, ...releasesWithServers(state)];

  return withRelease({ ...app, releases }, { ...content, services }, Date.now(), { guard, ...origin }, kept);
}

/** After a rollback or a restore, only another release may have an image for the files of a database. */
function releasesWithServers({ app, sets }: AppState & { readonly app: App }): readonly number[] {
  return sets.flatMap((set) => {
    const fits = ({ name, postgres }: Release['services'][number]): boolean =>
      set.kind === 'database' &&
      set.hasImage === true &&
      dataNameOf(app.name, name) === set.name &&
      postgres?.version === set.major;

    return app.releases.findLast(({ services }) => services.some(fits))?.number ?? [];
  });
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
