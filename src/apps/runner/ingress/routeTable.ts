import type { IncomingMessage } from 'node:http';
import { isBelow, type Owner, type Route } from '../../hosting/index.ts';

/** A route for one address. */
export interface AddressRoute extends Route {
  /** For one of `extraAddresses`: its domain with its path, and the port that gets its requests. */
  readonly extra?: { readonly address: string; readonly port: number | undefined };
}

/** Finds the service for a request by its host, then by the longest prefix of its path. */
export class RouteTable {
  /** The routes of each application, longest path first. */
  #routesByApp = new Map<string, AddressRoute[]>();
  /** The applications that get the requests for each domain, longest path first. */
  #recipientsByDomain = new Map<string, Owner[]>();

  follow(routes: readonly Route[], recipients: readonly Owner[]): void {
    this.#routesByApp = longestPathFirst(routes.flatMap(withExtraAddresses), ({ app }) => app);
    this.#recipientsByDomain = longestPathFirst(recipients, ({ domain }) => domain);
  }

  get all(): readonly AddressRoute[] {
    return [...this.#routesByApp.values()].flat();
  }

  /**
   * NAME-1: `host` is a domain of a service, an inherited name, or `APP.localhost`. `isLocal` tells whether the client
   * may use a name below `localhost`.
   */
  find(host: string, path: string, isLocal = (): boolean => true): AddressRoute | undefined {
    const name = hostNameOf(host);
    const recipients = this.#recipientsByDomain.get(name);
    const app = recipients === undefined ? firstLabelOf(name) : recipients.find((one) => isBelow(path, one.path))?.app;
    const routes = this.#routesByApp.get(app ?? '') ?? [];

    const isOwnName = recipients !== undefined || name === `${app}.localhost`;
    const isAllowed = isOwnName && (!isLocalName(name) || isLocal());
    if (!isAllowed && !routes.some((route) => isInherited(name, route))) return undefined;

    const isMeant = ({ domains, extra }: AddressRoute): boolean =>
      (recipients === undefined && extra === undefined) || domains.length === 0 || domains.includes(name);
    const first = routes.find((route) => route.path !== '' && isMeant(route) && isBelow(path, route.path));
    if (first === undefined || first.domains.includes(name)) return first;

    // A service without domains gets exactly the requests that no other one names.
    const rivals = routes.filter((route) => route.path === first.path);
    return (
      rivals.find(({ domains }) => domains.includes(name)) ??
      rivals.find(({ domains }) => domains.length === 0) ??
      first
    );
  }

  /** `address`: that of an extra route. */
  of(app: string, service: string, address?: string): AddressRoute | undefined {
    return this.#routesByApp.get(app)?.find((route) => route.service === service && route.extra?.address === address);
  }

  /** Returns the domain of a service if `host` is that domain with `www.`, and is not a configured domain itself. */
  domainBehindWww(host: string): string | undefined {
    if (!/^www\./i.test(host)) return undefined;
    const name = hostNameOf(host);
    const domain = name.slice('www.'.length);
    return this.#recipientsByDomain.has(domain) && !this.#recipientsByDomain.has(name) ? domain : undefined;
  }
}

function withExtraAddresses(route: Route): readonly AddressRoute[] {
  const extras = route.extraAddresses?.map(({ domain, path, port }) => ({
    ...route,
    domains: [domain],
    path,
    extra: { address: domain + path, port },
  }));

  return [route, ...(extras ?? [])];
}

export function hostOf({ headers }: IncomingMessage): string {
  return String(headers.host ?? headers[':authority'] ?? '');
}

/** Returns the name in a `Host` header, without the port and a final dot. */
export function hostNameOf(host: string): string {
  const portAt = host.lastIndexOf(':');
  const name = portAt >= 0 && /^\d+$/.test(host.slice(portAt + 1)) ? host.slice(0, portAt) : host;
  return (name.endsWith('.') ? name.slice(0, -1) : name).toLowerCase();
}

export function isLocalName(name: string): boolean {
  return name.endsWith('.localhost') || name === 'localhost';
}

export function isInherited(name: string, { inheritedNames, hasUnknownNames }: Route): boolean {
  return hasUnknownNames ?? inheritedNames?.includes(name) ?? false;
}

export function firstLabelOf(name: string): string {
  const dotAt = name.indexOf('.');
  return dotAt < 0 ? name : name.slice(0, dotAt);
}

function longestPathFirst<T extends Route | Owner>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items.toSorted((a, b) => b.path.length - a.path.length))
    groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);

  return groups;
}
