import { type AppPlan, addressesIn } from '../../../apps/hosting/index.ts';
import { kindOf, privilegeOf } from '../../../apps/hosting/service/index.ts';
import type { HostedApps } from './hostedApps.ts';

export interface DeployRights {
  readonly isAdmin: boolean;
  /** It is only for some applications. */
  readonly isToken: boolean;
}

/** Returns why a requester may not deploy a plan, as a sentence. `mayUpgrade`: databases may get later versions. */
export async function refusalOfPlan(
  { admin, domains }: Pick<HostedApps, 'admin' | 'domains'>,
  name: string,
  plan: AppPlan,
  { isAdmin, isToken, mayUpgrade }: DeployRights & { readonly mayUpgrade?: boolean },
): Promise<string | undefined> {
  if (!isAdmin) {
    const privilege = plan.services.map(privilegeOf).find(Boolean);
    if (privilege !== undefined) return `Only an administrator may deploy services with ${privilege}.`;

    // PG-14: the superuser loads the dump, and so runs the functions of the application.
    if (mayUpgrade && plan.services.some((one) => kindOf(one) === 'postgres' && one.container === undefined))
      return 'Only an administrator may upgrade a database of store: postgres.';

    // The live release would return to the files that a failing one has written.
    const problem = await admin.openFolderProblem(name);
    if (problem !== undefined) return `Nothing was deployed: ${problem}.`;
  }

  const taken = isToken ? await domains.takenByName(name, addressesIn(plan)) : undefined;
  return taken && `A token may not deploy this: ${taken}.`;
}
