import type { Route } from '../../hosting/index.ts';

/** Finds the service for a request by its host, then by the longest prefix of its path. */
export class RouteTable {
  /** The routes of each application, longest path first. */
  #routesByApp = new Map<string, Route[]>();
  #appByDomain = new Map<string, string>();

  follow(routes: readonly Route[]): void {
    this.#routesByApp = new Map();
    this.#appByDomain = new Map();
    for (const route of [...routes].sort((a, b) => b.path.length - a.path.length)) {
      this.#routesByApp.set(route.app, [...(this.#routesByApp.get(route.app) ?? []), route]);
      for (const domain of route.domains) if (!this.#appByDomain.has(domain)) this.#appByDomain.set(domain, route.app);
    }
  }

  /**
   * `host` is taken from the request. It is a domain of a service, or its first label is the name of the application.
   */
  find(host: string, path: string): Route | undefined {
    const name = hostNameOf(host);
    const owner = this.#appByDomain.get(name);
    const isMeant = ({ domains }: Route): boolean =>
      owner === undefined || domains.length === 0 || domains.includes(name);
    return this.#routesByApp
      .get(owner ?? firstLabelOf(name))
      ?.find((route) => route.path !== '' && isMeant(route) && isBelow(path, route.path));
  }

  of(app: string, service: string): Route | undefined {
    return this.#routesByApp.get(app)?.find((route) => route.service === service);
  }

  /** Returns the domain of a service if `host` is that domain with `www.`, and is not a configured domain itself. */
  domainBehindWww(host: string): string | undefined {
    if (!/^www\./i.test(host)) return undefined;
    const name = hostNameOf(host);
    const domain = name.slice('www.'.length);
    return this.#appByDomain.has(domain) && !this.#appByDomain.has(name) ? domain : undefined;
  }
}

/** Returns the name in a `Host` header, without the port and a final dot. */
export function hostNameOf(host: string): string {
  const portAt = host.lastIndexOf(':');
  const name = portAt >= 0 && /^\d+$/.test(host.slice(portAt + 1)) ? host.slice(0, portAt) : host;
  return (name.endsWith('.') ? name.slice(0, -1) : name).toLowerCase();
}

function firstLabelOf(name: string): string {
  const dotAt = name.indexOf('.');
  return dotAt < 0 ? name : name.slice(0, dotAt);
}

function isBelow(path: string, prefix: string): boolean {
  return path.startsWith(prefix) && (prefix.endsWith('/') || /^([/?#]|$)/.test(path.slice(prefix.length)));
}
