import type { AppPlan } from '../app.ts';
import { isPublic, keeperOf, kindOf, runsCode, type StoredService } from '../service/index.ts';

/**
 * Returns the service whose image and variables a run gets: the `chosen` one, a container that uses the folder of the
 * run, the first process, or else the container that serves requests.
 */
export function modelOf({ services }: AppPlan, keeper?: string, chosen?: string): StoredService | undefined {
  const named = services.find((one) => one.name === chosen && runsCode(one));
  const firstProcess = services.find((one) => kindOf(one) === 'process');

  // In version 0.5.0 the name of such a process chooses only the folder. Commands may rely on the usual variables.
  if (named?.keep !== undefined && kindOf(named) === 'process') return withVariablesOf(firstProcess!, named);

  const containers = services
    .filter((one) => kindOf(one) === 'container')
    .sort((a, b) => Number(isPublic(b)) - Number(isPublic(a)));

  return (
    named ??
    containers.find((one) => one.keep !== undefined && keeperOf(one) === keeper) ??
    firstProcess ??
    containers[0]
  );
}

/** The variables of `service` itself have priority. */
function withVariablesOf(other: StoredService, service: StoredService): StoredService {
  const union = (own: readonly string[] = [], others: readonly string[] = []): string[] => [
    ...new Set([...own, ...others]),
  ];
  const isOverridden = (name: string): boolean =>
    Object.hasOwn(service.environment, name) && !other.references?.includes(name);
  const otherSecrets = other.secrets.filter((name) => !isOverridden(name));
  const hasReferences = service.references !== undefined || other.references !== undefined;

  return {
    ...service,
    environment: { ...other.environment, ...service.environment },
    secrets: union(service.secrets, otherSecrets),
    uses: union(service.uses, other.uses),
    ...(hasReferences && { references: union(service.references, other.references) }),
  };
}
