/** A further deployment of a project, such as `staging`. ENV-1: it inherits no domain, public port or secret. */
import type { StoredService } from '../service/index.ts';
import type { Open } from './fieldRow.ts';
import { mainServiceOf } from './givenDomains.ts';

export const environmentPattern = /^[a-z0-9]+(-[a-z0-9]+)*$/;

/** Returns the names under which the files of an environment are sought. `pr-12` also takes those of `pr`. */
export function variantsOf(environment: string): readonly string[] {
  return [...new Set([environment, environment.replace(/-.*/, '')])];
}

/** Returns the possible overlays of a file, the best first: `compose.staging.yaml` for `compose.yaml`. */
export function overlayNamesOf(file: string, environment: string): readonly string[] {
  const stem = file.replace(/\.ya?ml$/, '');

  return variantsOf(environment).flatMap((variant) => ['yaml', 'yml'].map((ending) => `${stem}.${variant}.${ending}`));
}

/**
 * Takes their domains from services. The main site moves to the name of the application. Another one that would
 * collide with it gets a name below `baseDomain`, or else becomes private.
 */
export function dropDomains(
  inheriting: readonly Open<StoredService>[],
  all: readonly StoredService[],
  { app, baseDomain }: { readonly app: string; readonly baseDomain: string | undefined },
): void {
  const named = inheriting.filter(({ domains }) => domains.length > 0);
  const siteOf = ({ domains }: StoredService): string => domains.join();
  const main = mainServiceOf(named);
  const sites = [...new Set([...(main === undefined ? [] : [main]), ...named].map(siteOf))];

  for (const members of sites.map((site) => named.filter((one) => siteOf(one) === site))) {
    const unnamed = all.filter(({ domains, path }) => domains.length === 0 && path !== '');
    const isFree = members.every(({ path }) => unnamed.every((other) => other.path !== path));
    const own = baseDomain === undefined ? [] : [`${members[0]!.name}-${app}.${baseDomain}`];

    for (const service of members) {
      service.domains = isFree ? [] : own;
      if (!isFree && own.length === 0) service.path = '';
    }
  }
}
