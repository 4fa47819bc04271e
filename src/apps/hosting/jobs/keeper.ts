import { type AppPlan, releaseOf } from '../app.ts';
import { dataNameOf } from '../data/dataOrder.ts';
import type { Host, HostReport, Placement, Run } from '../instance.ts';
import type { AppSnapshot } from '../placement.ts';
import { keeperOf, kindOf } from '../service/index.ts';
import { modelOf } from './runModel.ts';

/**
 * Returns the folder that a run gets: that of its container, of the `chosen` process, or of the first process among
 * `preferred`, or among all.
 */
export function keeperFor(plan: AppPlan, preferred: readonly string[] = [], chosen?: string): string | undefined {
  const model = modelOf(plan, undefined, chosen);
  if (model !== undefined && kindOf(model) === 'container') return model.keeper;

  const keepers = plan.services.filter((one) => kindOf(one) === 'process' && one.keep !== undefined);
  if (chosen !== undefined) return keepers.find(({ name }) => name === chosen)?.name;

  return (keepers.find(({ name }) => preferred.includes(name)) ?? keepers[0])?.name;
}

/** A folder follows its instance, so a run that uses it goes there, or else to its best copy. */
export function holderFor({ app, placed, hosts }: AppSnapshot, keeper: string): Host | undefined {
  const usesFolder = ({ service, release, isDone }: Placement): boolean => {
    const user = releaseOf(app, release)?.services.find(({ name }) => name === service);
    return !isDone && user?.keep !== undefined && keeperOf(user) === keeper;
  };
  const instance = placed.instances.find(usesFolder);

  const staying = hosts.filter(({ isLeaving }) => !isLeaving);
  const withCopy = (role: string) => staying.find(({ folders }) => folders?.[dataNameOf(app.name, keeper)] === role);

  return staying.find(({ peer }) => peer === instance?.peer) ?? withCopy('primary') ?? withCopy('current');
}

/** Whether the folder of a run exists, but is not on its peer. Once it has begun, it could not follow the folder. */
export function awaitsFolder(app: string, { keeper, peer }: Run, hosts: readonly HostReport[]): boolean {
  if (keeper === undefined) return false;

  const roleAt = (host: HostReport) => host.folders?.[dataNameOf(app, keeper)];
  const exists = hosts.some((host) => roleAt(host) !== undefined);
  return exists && !hosts.some((host) => host.peer === peer && roleAt(host) === 'primary');
}
