import { createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { StreamOptions } from '../../../foundation/network/index.ts';
import type { DataOrder } from '../../hosting/index.ts';
import { type Handlers, refuseUpgrade, releaseHeader } from './httpHandlers.ts';
import { connectMsMax, linkPollMs, linkWaitMs } from './limits.ts';
import type { PeerDialer, RemoteRunner } from './peerDialer.ts';

/** A request for a stream of bytes to a copy on another peer. */
export interface LinkRequest {
  /**
   * `client`: a session of an application. `admin`: a standby, a backup or a cancellation.
   * `backup`: a base backup from a standby, which older peers refuse.
   * `unlogged`: the unlogged tables of a primary that has stopped for a move.
   */
  readonly purpose: 'client' | 'admin' | 'backup' | 'unlogged' | 'folder';
  readonly id: string;
  /** The link is refused in any other term. */
  readonly term: number;
}

/** Returns the function that takes over the link; undefined if this peer cannot serve it now. */
export type Acceptor = (request: LinkRequest) => ((link: Duplex) => void) | undefined;

/** The same for another purpose, by the rest of its path. The link may be closed by the time it is taken. */
export type LinkServer = (path: readonly string[]) => Promise<ReturnType<Acceptor>>;

const pathPattern = /^\/\.data(\/[^/]+)+$/;
const tokenHeader = 'x-selfman-data';
const accepted = 'HTTP/1.1 101 Switching Protocols\r\n\r\n';

/** Links for databases, folders, images and TCP services, over streams between runners. Without TLS only its token protects a link. */
export class DataLinks {
  readonly #dialer: PeerDialer;
  readonly #servers = new Map<string, LinkServer>();
  /** Empty until the first order. */
  key = '';
  relays: DataOrder['relays'] = {};

  constructor(dialer: PeerDialer) {
    this.#dialer = dialer;
  }

  /** Returns a secret for one purpose, which all peers compute alike. */
  secretFor(purpose: string): string {
    return createHmac('sha256', this.key).update(purpose).digest('hex');
  }

  isSecretFor(purpose: string, given: string): boolean {
    const a = Buffer.from(given);
    const b = Buffer.from(this.secretFor(purpose));
    return this.key !== '' && a.length === b.length && timingSafeEqual(a, b);
  }

  /** Returns a paused link; undefined if the peer cannot be reached or refuses. The caller sends the first bytes. */
  async dial(peer: string, { purpose, id, term }: LinkRequest, options?: StreamOptions): Promise<Duplex | undefined> {
    const relay = this.relays[peer];
    return relay ? this.open({ peer, relay }, [purpose, id, term], options) : undefined;
  }

  serve(purpose: 'tcp' | 'image' | 'layer', server: LinkServer): void {
    this.#servers.set(purpose, server);
  }

  /** Like `dial`, for a path that begins with any purpose. Either side may send first. */
  async open(
    runner: RemoteRunner,
    parts: readonly (string | number)[],
    options?: StreamOptions,
  ): Promise<Duplex | undefined> {
    const link = await this.#dialer.connect(runner, options).catch(() => undefined);
    if (link === undefined) return undefined;

    const path = `/.data/${parts.map(encodeURIComponent).join('/')}`;
    const headers = `host: peer\r\nconnection: upgrade\r\nupgrade: data\r\n${tokenHeader}: ${this.secretFor(path)}`;
    link.on('error', () => link.destroy()).write(`GET ${path} HTTP/1.1\r\n${headers}\r\n\r\n`);
    return new Promise((resolve) => {
      let head = '';
      const onData = (chunk: Buffer): void => {
        head += chunk.toString('latin1');
        if (head.length < accepted.length && accepted.startsWith(head)) return;

        clearTimeout(timeout);
        link.pause().off('data', onData);
        if (head.length > accepted.length) link.unshift(Buffer.from(head.slice(accepted.length), 'latin1'));

        if (head.startsWith(accepted)) resolve(link);
        else link.destroy();
      };

      const timeout = setTimeout(() => link.destroy(), linkWaitMs + connectMsMax);
      link.on('data', onData).once('close', () => resolve(undefined));
      link.resume();
    });
  }

  /** Returns the handlers of the relay. A relayed request of a client always names a release, so it never matches. */
  forPeers(others: Handlers, accept: Acceptor): Handlers {
    const upgrade: Handlers['upgrade'] = (request, link, head) => {
      if (!pathPattern.test(request.url ?? '') || request.headers[releaseHeader] !== undefined)
        return others.upgrade(request, link, head);
      link.on('error', () => link.destroy());
      void this.#serve(request, link, accept);
    };
    return { ...others, upgrade };
  }

  async #serve({ url = '', headers }: IncomingMessage, link: Duplex, accept: Acceptor): Promise<void> {
    if (!this.isSecretFor(url, String(headers[tokenHeader]))) return refuseUpgrade(link, '403 Forbidden');

    const [, , purpose = '', ...path] = url.split('/').map(decodeURIComponent);
    const server = this.#servers.get(purpose);
    if (server !== undefined) return answer(link, await server(path).catch(() => undefined));

    link.once('end', () => link.end());
    const [id = '', term] = path;
    const request = { purpose: purpose as LinkRequest['purpose'], id, term: Number(term) };
    for (const endMs = performance.now() + linkWaitMs; performance.now() < endMs; await pause(linkPollMs)) {
      if (link.destroyed) return;
      const take = accept(request);
      if (take !== undefined) return answer(link, take);
    }

    answer(link, undefined);
  }
}

function answer(link: Duplex, take: ReturnType<Acceptor>): void {
  if (take === undefined) return refuseUpgrade(link, '503 Service Unavailable');

  link.write(accepted);
  take(link);
}
