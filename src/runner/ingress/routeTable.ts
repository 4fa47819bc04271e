import type { Route } from '../../hosting/index.ts';

/** Finds the service for a request by its host, then by the longest prefix of its path. */
export class RouteTable {
  #routes: readonly Route[] = [];

  follow(routes: readonly Route[]): void {
    this.#routes = [...routes].sort((a, b) => b.path.length - a.path.length);
  }

  /**
   * `host` is taken from the request. It is a domain of a service, or its first label is the name of the application.
   */
  find(host: string, path: string): Route | undefined {
    const name = hostNameOf(host);
    const owner = this.#routes.find(({ domains }) => domains.includes(name))?.app;
    const isMeant = ({ app, domains }: Route): boolean =>
      owner === undefined
        ? app === name.split('.')[0]
        : app === owner && (domains.length === 0 || domains.includes(name));
    return this.#routes.find((route) => route.path !== '' && isMeant(route) && isBelow(path, route.path));
  }

  of(app: string, service: string): Route | undefined {
    return this.#routes.find((route) => route.app === app && route.service === service);
  }

  /** Returns the domain of a service if `host` is that domain with `www.`, and is not a configured domain itself. */
  domainBehindWww(host: string): string | undefined {
    const name = hostNameOf(host);
    const isDomain = (one: string): boolean => this.#routes.some(({ domains }) => domains.includes(one));
    const domain = name.slice('www.'.length);
    return name.startsWith('www.') && isDomain(domain) && !isDomain(name) ? domain : undefined;
  }
}

/** Returns the name in a `Host` header, without the port and a final dot. */
export function hostNameOf(host: string): string {
  return host.toLowerCase().replace(/\.?(:\d+)?$/, '');
}

function isBelow(path: string, prefix: string): boolean {
  return path.startsWith(prefix) && (prefix.endsWith('/') || /^([/?#]|$)/.test(path.slice(prefix.length)));
}
