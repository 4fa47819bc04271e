import type { App, AppPlan, Release } from '../app.ts';
import { isImageDatabase, kindOf } from '../service/index.ts';
import { dataNameOf } from './dataOrder.ts';
import type { AnySet } from './dataRecords.ts';

/** A database of an application that gets a later major version of PostgreSQL. */
export interface MajorChange {
  readonly service: string;
  readonly from: number;
  readonly to: number;
}

/** `majors`: those of the existing databases, by their services. */
export function majorChangesIn(
  { services }: Pick<AppPlan, 'services'>,
  majors: ReadonlyMap<string, number>,
): readonly MajorChange[] {
  return services.flatMap((service) => {
    const from = majors.get(service.name);
    const to = kindOf(service) === 'postgres' ? service.postgres?.version : undefined;

    return from !== undefined && to !== undefined && to > from ? { service: service.name, from, to } : [];
  });
}

/** A database whose files have another major version than a release names. */
export interface KeptVersion {
  readonly service: string;
  readonly major: number;
}

/** A rollback changes no database, and the restore of a database changes no release. */
export function keptVersionsOf(app: string, { services }: AppPlan, sets: readonly AnySet[]): readonly KeptVersion[] {
  return services.flatMap(({ name, postgres }) => {
    const set = sets.find((one) => one.name === dataNameOf(app, name) && one.kind === 'database');
    const major = set?.kind === 'database' ? set.major : undefined;

    return major !== undefined && major !== (postgres?.version ?? major) ? { service: name, major } : [];
  });
}

/** Returns a release for each other major version that the files of the databases of one release may have. */
export function releasesWithOtherServers({ releases }: App, { services }: AppPlan): readonly Release[] {
  const byServer = new Map<string, Release>();

  for (const release of releases)
    for (const { name, postgres } of release.services.filter(isImageDatabase)) {
      const own = services.find((one) => one.name === name && isImageDatabase(one));
      if (own !== undefined && own.postgres!.version !== postgres!.version)
        byServer.set(`${name} ${postgres!.version}`, release);
    }

  return releases.filter((release) => [...byServer.values()].includes(release));
}

/** Returns why a deployment must not name another version than its database has. */
export function majorProblemOf(
  { service, from, to }: MajorChange,
  mayUpgrade: boolean | undefined,
): string | undefined {
  const start = `${service} has PostgreSQL ${from}, and a database keeps its version`;
  if (to < from)
    return `${start} or gets a later one. Name version ${from}. Only a restore with its data brings ${to} back`;

  return to === from || mayUpgrade
    ? undefined
    : `${start} unless you ask for ${to}: add --upgrade-postgres, or name version ${from}`;
}

/** PG-20: an upgrade stops only the clients. */
export const cronObstacle =
  'it has jobs of pg_cron, which would write while it is copied. Pause them until afterwards: update cron.job set active = false';
