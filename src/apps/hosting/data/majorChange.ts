import type { AppPlan } from '../app.ts';
import { kindOf } from '../service/index.ts';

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
