import { createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { DataOrder } from '../../hosting/index.ts';
import type { StreamOptions } from '../../network/index.ts';
import { releaseHeader } from '../ingress/headers.ts';
import type { Handlers } from '../ingress/port.ts';
import { refuseUpgrade } from '../ingress/upgrade.ts';
import { connectMsMax, linkPollMs, linkWaitMs } from '../limits.ts';
import type { PeerDialer } from '../peers/peerDialer.ts';

/** A request for a stream of bytes to a copy on another peer. */
export interface LinkRequest {
  /**
   * `client`: a session of an application. `admin`: a standby, a backup or a cancellation.
   * `backup`: a base backup from a standby, which older peers refuse.
   */
  readonly purpose: 'client' | 'admin' | 'backup' | 'folder';
  readonly id: string;
  /** The link is refused in any other term. */
  readonly term: number;
}

/** Returns the function that takes over the link; undefined if this peer cannot serve it now. */
export type Acceptor = (request: LinkRequest) => ((link: Duplex) => void) | undefined;

const pathPattern = /^\/\.data\/(client|admin|backup|folder)\/(\w+)\/(\d+)$/;
const tokenHeader = 'x-selfman-data';
const accepted = 'HTTP/1.1 101 Switching Protocols\r\n\r\n';

/** Links for databases and folders, over streams between runners. Without TLS only its token protects a link. */
export class DataLinks {
  readonly #dialer: PeerDialer;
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
    const link = relay ? await this.#dialer.connect({ peer, relay }, options).catch(() => undefined) : undefined;
    if (link === undefined) return undefined;

    const path = `/.data/${purpose}/${id}/${term}`;
    const headers = `host: peer\r\nconnection: upgrade\r\nupgrade: data\r\n${tokenHeader}: ${this.secretFor(path)}`;
    link.on('error', () => link.destroy()).write(`GET ${path} HTTP/1.1\r\n${headers}\r\n\r\n`);
    return new Promise((resolve) => {
      let head = '';
      const onData = (chunk: Buffer): void => {
        head += chunk.toString('latin1');
        if (head === accepted) resolve(link.pause().off('data', onData));
        else if (accepted.startsWith(head)) return;
        else link.destroy();
        clearTimeout(timeout);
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
      link.on('error', () => link.destroy()).once('end', () => link.end());
      void this.#serve(request, link, accept);
    };
    return { ...others, upgrade };
  }

  async #serve({ url = '', headers }: IncomingMessage, link: Duplex, accept: Acceptor): Promise<void> {
    if (!this.isSecretFor(url, String(headers[tokenHeader]))) return refuseUpgrade(link, '403 Forbidden');

    const [, purpose, id = '', term] = pathPattern.exec(url)!;
    const request = { purpose: purpose as LinkRequest['purpose'], id, term: Number(term) };
    for (const endMs = performance.now() + linkWaitMs; performance.now() < endMs; await pause(linkPollMs)) {
      if (link.destroyed) return;
      const take = accept(request);
      if (take === undefined) continue;
      link.write(accepted);
      return take(link);
    }

    refuseUpgrade(link, '503 Service Unavailable');
  }
}
