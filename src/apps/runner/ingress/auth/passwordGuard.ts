import { type Route, segmentsOf } from '../../../hosting/index.ts';
import type { GuardedRequest } from '../overload/overloadGuard.ts';
import { retrySecondsOf } from '../overload/refusals.ts';
import { hostOf, type RouteTable } from '../routeTable.ts';
import { credentialsIn } from './credentials.ts';
import { PasswordCheck, type Verdict } from './passwordCheck.ts';

/** The response for a request that may not pass. */
export interface Denial {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

const ambiguous: Denial = {
  status: 400,
  headers: {},
  text: 'This path could also mean a page with a password. Write it without dots, escapes and capitals.\n',
};

/** Applies `basic_auth`. The peer of the instance checks again, because the first one may not know the password yet. */
export class PasswordGuard {
  readonly #table: RouteTable;
  readonly #check = new PasswordCheck();
  /** The routes with a password, by application. */
  #guarded = new Map<string, Route[]>();

  constructor(table: RouteTable) {
    this.#table = table;
  }

  follow(routes: readonly Route[]): void {
    this.#guarded = new Map();

    for (const route of routes.filter(({ logins }) => logins !== undefined))
      this.#guarded.set(route.app, [...(this.#guarded.get(route.app) ?? []), route]);
  }

  /** Returns undefined if the request may pass. Only a login that needs a hash takes a promise. */
  denialOf(guarded: GuardedRequest): Denial | undefined | Promise<Denial | undefined> {
    const { request, route, client } = guarded;
    const { app, logins } = route;
    if (client === undefined || !this.#guarded.has(app)) return undefined;
    if (this.#mayMeanOtherRoute(guarded)) return ambiguous;
    if (logins === undefined) return undefined;

    const given = credentialsIn(request.headers.authorization);
    if (given === undefined) return denialFor({ kind: 'invalid' }, app);

    const verdict = this.#check.verdictOn(given, logins, `${app} ${client}`);
    return verdict instanceof Promise ? verdict.then((one) => denialFor(one, app)) : denialFor(verdict, app);
  }

  /** Whether a request has a login of `basic_auth`. A browser also sends that to the open paths of the same host. */
  hasLogin({ request, route }: GuardedRequest): boolean {
    if (route.logins !== undefined) return true;

    const given = this.#guarded.size === 0 ? undefined : credentialsIn(request.headers.authorization);
    if (given === undefined) return false;

    const isAtHost = (other: Route): boolean => this.#table.find(hostOf(request), other.path) === other;
    const all = [...this.#guarded.values()].flat();
    return all.some((other) => other.logins!.some(({ name }) => name === given.name) && isAtHost(other));
  }

  /**
   * Whether a program could read the path as that of another service with a password. Two services may have the same
   * code or files, or one may pass requests on to the other.
   */
  #mayMeanOtherRoute({ request, route }: GuardedRequest): boolean {
    const others = this.#guarded.get(route.app)!.filter(({ service }) => service !== route.service);
    if (others.length === 0) return false;

    const target = request.url ?? '/';
    const path = segmentsOf(target);
    // A parser of URLs takes the first segment of `//a/b` for a host.
    const mayLoseSegments = path.includes('..') || /^\/[/\\]/.test(target);
    const ownDepth = segmentsOf(route.path).length;
    const isMeant = (prefix: readonly string[]): boolean =>
      mayLoseSegments || (prefix.length > ownDepth && prefix.every((segment, at) => segment === path[at]));

    return others.some(
      (other) => isMeant(segmentsOf(other.path)) && this.#table.find(hostOf(request), other.path) === other,
    );
  }
}

function denialFor(verdict: Verdict, app: string): Denial | undefined {
  switch (verdict.kind) {
    case 'valid':
      return undefined;
    case 'invalid': {
      const headers = { 'www-authenticate': `Basic realm="${app}", charset="UTF-8"` };
      return { status: 401, headers, text: 'This page needs a user name and a password.\n' };
    }
    case 'limited': {
      const seconds = retrySecondsOf(verdict.waitMs);
      const text = `Too many invalid logins from your address. Try again in ${seconds} s.\n`;
      return { status: 429, headers: { 'retry-after': seconds }, text };
    }
    case 'busy':
      return { status: 503, headers: { 'retry-after': '2' }, text: 'Too many logins at once. Try again.\n' };
  }
}
