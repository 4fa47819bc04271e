/** Gives the releases of version 0.7.0 and earlier, as settings, the access that they had by default. */
import { type App, type AppPlan, baseOf, releaseOf } from '../app.ts';
import type { Owner } from '../domains/owners.ts';
import type { HostReport } from '../instance.ts';
import { inheritedNamesMax } from '../limits.ts';

/** Returns the plan itself if it needs no migration. `names`: those that it has served by their first label. */
export function withFormerAccess<Plan extends AppPlan>(
  plan: Plan,
  { dataFrom }: Pick<App, 'dataFrom'>,
  names: readonly string[],
): Plan {
  if (plan.hasExplicitAccess) return plan;

  return {
    ...plan,
    services: plan.services.map((one) => (one.basicAuth === undefined ? one : { ...one, allowsPlainHttp: true })),
    ...(dataFrom !== undefined && { copies: { isPublic: true, isOnline: true } }),
    ...(names.length > 0 && { inheritedNames: names }),
    hasExplicitAccess: true,
  };
}

/** Migrates all releases of an application. It stays as it is until each peer has read its access log. */
export function withMigratedAccess(app: App, hosts: readonly HostReport[], owners: readonly Owner[]): App {
  if (app.releases.every(({ hasExplicitAccess }) => hasExplicitAccess)) return app;

  const names = servedNamesOf(app, hosts)?.filter((name) => owners.every(({ domain }) => domain !== name));
  if (names === undefined) return app;

  const kept = names.slice(0, inheritedNamesMax);
  return { ...app, releases: app.releases.map((release) => withFormerAccess(release, app, kept)) };
}

function servedNamesOf(app: App, hosts: readonly HostReport[]): readonly string[] | undefined {
  const serving = releaseOf(app, baseOf(app));
  if (serving === undefined || serving.hasExplicitAccess || serving.services.every(({ path }) => path === ''))
    return [];

  const lists = hosts.map(({ servedNames = [] }) => servedNames.find((one) => one.app === app.name)?.names);
  if (lists.length === 0 || lists.includes(undefined)) return undefined;

  // Each list begins with the busiest names, so the limit cuts those that scanners have tried.
  const ranked = lists.flatMap((names) => names!.map((name, rank) => ({ name, rank })));
  return [...new Set(ranked.sort((a, b) => a.rank - b.rank).map(({ name }) => name))];
}
