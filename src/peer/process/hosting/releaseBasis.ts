import {
  type App,
  asLastDeployed,
  dataNameOf,
  type Guard,
  hasEnded,
  isRollingOut,
  isUnprepared,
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
import { levelFor } from '../../../foundation/base/index.ts';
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
  /** POINT-6: it must not begin without its point. */
  readonly requiresPoint?: boolean | undefined;
}

/** Returns the application with a new release, whose rollout begins. */
export function withNextRelease(
  state: AppState & { readonly app: App },
  { content, origin, allowsPoints, requiresPoint }: NextRelease,
  seal: SecretSeal,
): App {
  const { app, placed } = state;
  const services = withUnchanged(content, releaseOf(app, app.live), (a, b) => seal.isSame(a, b));
  const running = placed.runs.filter((run) => !hasEnded(run)).map((run) => run.release);
  const { releases, guard: usual, needed } = releaseBasisOf(app, state, allowsPoints);
  const guard = usual && { ...usual, isRequired: requiresPoint || undefined };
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
  const { guard } = app.rollout ?? {};
  const unsaved = guard?.hasBegun ? undefined : guard?.former;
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

/** `wantsPoint`: the choice for a deployment. A change of settings needs one only for the deployment that it continues. */
export function pointRulesOf(
  app: App,
  level: number,
  wantsPoint: boolean | undefined,
): Pick<NextRelease, 'allowsPoints' | 'requiresPoint'> {
  const continuesRequired = isRollingOut(app) && app.rollout!.guard?.isRequired === true;

  return {
    allowsPoints: level >= levelFor.restorePoints,
    requiresPoint: level >= levelFor.requiredPoints && (wantsPoint ?? continuesRequired),
  };
}

/** Returns the guard of a rollback to a release whose release command has yet to run. */
export function guardOfMigration(app: App, level: number): Guard | undefined {
  return level >= levelFor.requiredPoints && needsGuard(app) ? { stage: 'new', isRequired: true } : undefined;
}

/** Whether the release command of a release has succeeded, so that a change of its settings need not run it. */
export function hasMigrated(app: App, { number }: Release): boolean {
  return !(isRollingOut(app) && app.rollout!.to === number && isUnprepared(app.rollout!));
}
