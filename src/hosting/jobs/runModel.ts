import type { AppPlan } from '../app.ts';
import { isPublic, keeperOf, kindOf, type StoredService } from '../service/index.ts';

/**
 * Returns the service whose image and variables a run gets: the `chosen` container, one that uses the folder of the run,
 * the first process, or else the container that serves requests.
 */
export function modelOf({ services }: AppPlan, keeper?: string, chosen?: string): StoredService | undefined {
  const containers = services
    .filter((one) => kindOf(one) === 'container')
    .sort((a, b) => Number(isPublic(b)) - Number(isPublic(a)));

  return (
    containers.find(({ name }) => name === chosen) ??
    containers.find((one) => one.keep !== undefined && keeperOf(one) === keeper) ??
    services.find((one) => kindOf(one) === 'process') ??
    containers[0]
  );
}
