import type { AppPlan } from '../app.ts';
import { routeOf, type StoredService } from '../service/index.ts';

/** A domain, and the beginning of the paths on it. */
export interface Address {
  readonly domain: string;
  readonly path: string;
}

/** The path of an address that stands for its whole domain. */
export const rootPath = '/';

/** Whether a path or a URL begins with `prefix`, in whole segments. */
export function isBelow(path: string, prefix: string): boolean {
  return path.startsWith(prefix) && (prefix.endsWith('/') || /^([/?#]|$)/.test(path.slice(prefix.length)));
}

export function covers(outer: Address, inner: Address): boolean {
  return outer.domain === inner.domain && isBelow(inner.path, outer.path);
}

export function overlaps(a: Address, b: Address): boolean {
  return covers(a, b) || covers(b, a);
}

/** Returns `shop.example.org` or `shop.example.org/blog`. */
export function textOfAddress({ domain, path }: Address): string {
  return path === rootPath ? domain : domain + path;
}

/** Returns the addresses that the services of a plan name. */
export function addressesIn(plan: Pick<AppPlan, 'services'> | undefined): readonly Address[] {
  return plan?.services.flatMap(addressesOfService) ?? [];
}

function addressesOfService(service: StoredService): readonly Address[] {
  const route = routeOf(service);
  if (route === undefined) return [];

  const extras = service.extraAddresses?.map(({ domain, path }) => ({ domain, path })) ?? [];
  return [...route.domains.map((domain) => ({ domain, path: route.path })), ...extras];
}
