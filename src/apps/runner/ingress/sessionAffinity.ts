import { createHash } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Route } from '../../hosting/index.ts';
import type { Compressor } from './compression/compressor.ts';
import type { ExchangeGuard, ResponseObserver } from './forward.ts';
import { handshakeBytesMax, sessionsMax } from './limits.ts';

const keyLength = 12;
const sessionPattern = /^[\w-]{1,64}$/;

/** Returns the value of the affinity cookie of an instance. */
export function affinityKeyOf(app: string, id: string): string {
  return createHash('sha256').update(`${app} ${id}`).digest('hex').slice(0, keyLength);
}

/** Maps the IDs of Socket.IO sessions to their owners. The least recently used ones are dropped. */
export class SessionTable<T> {
  readonly #targets = new Map<string, T>();
  readonly #sizeMax: number;

  constructor(sizeMax = sessionsMax) {
    this.#sizeMax = sizeMax;
  }

  get({ app, service }: Route, session: string): T | undefined {
    const target = this.#targets.get(`${app} ${service} ${session}`);
    if (target !== undefined) this.#put(`${app} ${service} ${session}`, target);
    return target;
  }

  set({ app, service }: Route, session: string, target: T): void {
    this.#put(`${app} ${service} ${session}`, target);
  }

  #put(name: string, target: T): void {
    this.#targets.delete(name);
    this.#targets.set(name, target);
    if (this.#targets.size > this.#sizeMax) this.#targets.delete(this.#targets.keys().next().value!);
  }
}

/** Session affinity (sticky sessions): the cookie or the Socket.IO session that ties a request to one instance. */
export class Affinity {
  /** From the cookie; empty without one. */
  readonly key: string;
  /** The Socket.IO session that the request belongs to; empty if it names none. */
  readonly session: string;
  /** The request opens a Socket.IO session that continues in further requests. */
  readonly isHandshake: boolean;
  readonly #request: IncomingMessage;
  readonly #cookieName: string;

  constructor(request: IncomingMessage, { service }: Pick<Route, 'service'>) {
    const { url = '', headers } = request;
    this.#request = request;
    this.#cookieName = `selfman-instance-${service}`;

    const cookie = headers.cookie?.split(/;\s*/).find((one) => one.startsWith(`${this.#cookieName}=`));
    this.key = cookie?.slice(this.#cookieName.length + 1) ?? '';

    // Applications choose the path of Socket.IO, but not its query.
    const query = /[?&]EIO=/.test(url) ? new URLSearchParams(url.slice(url.indexOf('?'))) : undefined;
    const session = query?.get('sid') ?? '';
    this.session = sessionPattern.test(session) ? session : '';
    this.isHandshake = query?.get('transport') === 'polling' && session === '';
  }

  /** Whether the client is likely to stay with the instance that it gets. */
  get isSticky(): boolean {
    const { accept = '', 'user-agent': agent = '', 'sec-fetch-dest': destination } = this.#request.headers;
    const isBrowser = agent.startsWith('Mozilla/') || accept.includes('text/html') || destination !== undefined;
    return this.isHandshake || this.key !== '' || isBrowser;
  }

  get isLongPoll(): boolean {
    return this.session !== '' && this.#request.method === 'GET';
  }

  /** `key` identifies the responding instance. It is empty for one on another peer, whose ingress sets the cookie. */
  observer(
    key: string,
    onSession: (session: string) => void,
    guard?: ExchangeGuard,
    compressor?: Compressor,
  ): ResponseObserver {
    let handshake = '';
    const onData = (chunk: Buffer): void => {
      if (handshake.length >= handshakeBytesMax) return;
      handshake += chunk.toString('latin1', 0, handshakeBytesMax);
      // JSONP escapes the quotes.
      const session = /"sid\\?":\\?"([\w-]{1,64})\\?"/.exec(handshake)?.[1];
      if (session !== undefined) onSession(session);
    };
    return {
      guard,
      compressor,
      isLongPoll: this.isLongPoll,
      cookieFor: (headers) => this.#cookieFor(key, headers),
      ...(this.isHandshake && { onData }),
    };
  }

  /** A response that sets a cookie may begin a session. One for shared caches must not carry a cookie. */
  #cookieFor(key: string, headers: IncomingHttpHeaders): string | undefined {
    if (!key || key === this.key) return undefined;
    const caching = String(headers['cache-control'] ?? '');
    const isShared = /(max-age|s-maxage)=0*[1-9]/i.test(caching) && !/private|no-store/i.test(caching);
    const isWanted = headers['set-cookie'] !== undefined || (this.isSticky && !isShared);
    return isWanted ? `${this.#cookieName}=${key}; Path=/; HttpOnly; SameSite=Lax` : undefined;
  }
}
