import { type AppPlan, type MajorChange, majorChangesIn } from '../../../apps/hosting/index.ts';
import type { DataReport } from '../../../management/httpApi/index.ts';
import { whenAnswered } from '../data/index.ts';
import type { RunContext } from '../workflows/index.ts';
import type { UpdateParts } from './updateParts.ts';

/** Returns the databases of an application to which a plan gives a later version. */
export function majorChangesAmong(all: readonly DataReport[], app: string, plan: AppPlan): readonly MajorChange[] {
  const databases = all.filter((one) => one.app === app && one.kind === 'database');

  return majorChangesIn(plan, new Map(databases.map(({ service, major }) => [service, major!])));
}

export async function majorChangesOf(
  { data }: Pick<UpdateParts, 'data'>,
  app: string,
  plan: AppPlan,
  context: Pick<RunContext<unknown, unknown>, 'requireLease'>,
): Promise<readonly MajorChange[]> {
  return majorChangesAmong(await whenAnswered(() => data.list(), context), app, plan);
}
