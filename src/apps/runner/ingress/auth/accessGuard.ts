import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { isLoopback } from '../../../../foundation/base/index.ts';
import type { GuardedRequest } from '../overload/overloadGuard.ts';
import { hostNameOf, hostOf, isInherited, isLocalName } from '../routeTable.ts';
import type { TrustedProxies } from '../trustedProxies.ts';
import type { Denial } from './passwordGuard.ts';

const plainText = { 'content-type': 'text/plain; charset=utf-8' };
const forbidden = (text: string): Denial => ({ status: 403, headers: plainText, text: `${text}\n` });

const privateCopy = forbidden(
  'This site is a private copy. Its file can add a password with basic_auth, or open it with copies: { public: true }.',
);
const needsTls = forbidden(
  "This site has a password, so it needs HTTPS. Its operator can run selfman certificate request, or name a proxy that ends TLS in the policy's proxies.",
);
const notForApps = forbidden('One application cannot reach another by its local name. Use its domain.');

/** Decides by the origin of a request, at the ingress where it enters the system. */
export class AccessGuard {
  /** Whether a process of an application has opened a connection. Missing: they may use local names. */
  isOfApplication: ((socket: Socket) => Promise<boolean>) | undefined;
  readonly #proxies: TrustedProxies;

  constructor(proxies: TrustedProxies) {
    this.#proxies = proxies;
  }

  /** Whether a request comes from this machine or through a tunnel, and not from a visitor of a proxy here. */
  isLocal(request: IncomingMessage): boolean {
    const { headers, socket } = request;
    if (!isLoopback(socket.remoteAddress ?? '')) return false;

    const isForwarded = (headers['x-forwarded-for'] ?? headers['x-real-ip'] ?? headers.forwarded) !== undefined;
    if (!isForwarded) return true;

    const { isProxied, address } = this.#proxies.originOf(request);
    return isProxied && isLoopback(address);
  }

  /** The same for a connection that passes unread. */
  async isLocalSocket(socket: Socket): Promise<boolean> {
    return isLoopback(socket.remoteAddress ?? '') && !(await this.isOfApplication?.(socket));
  }

  /** Returns undefined if the request may pass. Only a local name can take a promise. */
  denialOf({ request, route, client, isRelayed }: GuardedRequest): Denial | undefined | Promise<Denial | undefined> {
    if (client === undefined || isRelayed) return undefined;
    if (route.logins !== undefined && !route.allowsPlainHttp && this.#isPlainAndPublic(request)) return needsTls;
    if (!route.isPrivate && this.isOfApplication === undefined) return undefined;

    const name = hostNameOf(hostOf(request));
    if (!isLocalName(name)) return route.isPrivate ? privateCopy : undefined;
    if (isInherited(name, route)) return undefined;

    return this.isOfApplication?.(request.socket).then((isOfApp) => (isOfApp ? notForApps : undefined));
  }

  #isPlainAndPublic(request: IncomingMessage): boolean {
    const { scheme, address } = this.#proxies.originOf(request);

    return scheme === 'http' && !isLoopback(address);
  }
}
