import { type AppPlan, keeperOf, type Service } from '../app.ts';

/**
 * Returns the service whose image and variables a run gets: the `chosen` container, one that uses the folder of the run,
 * the first process, or else the container that serves requests.
 */
export function modelOf({ services }: AppPlan, keeper?: string, chosen?: string): Service | undefined {
  const containers = services
    .filter(({ container }) => container !== undefined)
    .sort((a, b) => Number(a.path === '') - Number(b.path === ''));

  return (
    containers.find(({ name }) => name === chosen) ??
    containers.find((one) => one.keep !== undefined && keeperOf(one) === keeper) ??
    services.find(({ kind, container }) => kind === 'program' && container === undefined) ??
    containers[0]
  );
}
