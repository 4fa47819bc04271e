import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { connect, type Server } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Pool } from 'undici';
import { splitAddress } from '../../../foundation/base/index.ts';
import {
  type Handlers,
  hasToken,
  type PeerDialer,
  peerHeader,
  peerPathPrefix,
  refuseUpgrade,
  relayHeader,
  releaseHeader,
  tcpOptions,
  tokenHeader,
  type VideoRoute,
  viewerPathPrefix,
} from '../links/index.ts';
import { forward, newPool } from './forward.ts';
import { passedHeaders } from './headers.ts';
import { videoRequestsMax } from './limits.ts';
import { openPlainPort } from './port.ts';
import { RequestTracker } from './requestTracker.ts';
import { abortResponse, isOver } from './response.ts';
import type { TrustedProxies } from './trustedProxies.ts';
import { passUpgrade } from './upgrade.ts';

const unavailable = { 'retry-after': '1', 'access-control-allow-origin': '*', 'content-type': 'text/plain' };

/** Connects the video process with viewers, and with the video processes of other peers. */
export class VideoProxy {
  readonly #dialer: PeerDialer;
  readonly #proxies: TrustedProxies;
  readonly #onFault: (error: Error) => void;
  readonly #tracker = new RequestTracker();
  #target: (VideoRoute & { readonly pool: Pool | undefined }) | undefined;

  constructor(dialer: PeerDialer, proxies: TrustedProxies, onFault: (error: Error) => void) {
    this.#onFault = onFault;
    this.#dialer = dialer;
    this.#proxies = proxies;
  }

  follow(route: VideoRoute | undefined): void {
    if (route?.address === this.#target?.address && route?.token === this.#target?.token) return;
    void this.#target?.pool?.close();
    this.#target = route && { ...route, pool: route.address === '' ? undefined : newPool(route.address) };
  }

  /** Returns handlers that forward `/.tv/` for any host, and leave other requests to `others`. */
  forViewers(others: Handlers): Handlers {
    const isOwn = ({ url = '' }: IncomingMessage): boolean =>
      this.#target !== undefined && url.startsWith(viewerPathPrefix);
    const headersOf = (request: IncomingMessage): IncomingHttpHeaders => ({
      ...passedHeaders(request, this.#proxies.originOf(request)),
      [tokenHeader]: this.#target!.token,
    });
    return {
      request: (request, response) =>
        isOwn(request) ? this.#forward(request, response, headersOf(request)) : others.request(request, response),
      upgrade: (request, client, head) =>
        isOwn(request)
          ? this.#upgrade(request, client, head, headersOf(request), () => this.#connect())
          : others.upgrade(request, client, head),
    };
  }

  /** Returns the handlers of the relay. A relayed request of a client always names a release, so it never matches. */
  forPeers(others: Handlers): Handlers {
    const upgrade: Handlers['upgrade'] = (request, client, head) => {
      const isOwn = request.url?.startsWith(peerPathPrefix) && request.headers[releaseHeader] === undefined;
      if (!isOwn || this.#target === undefined) return others.upgrade(request, client, head);
      const headers = { ...passedHeaders(request, undefined), [tokenHeader]: this.#target.token };
      this.#upgrade(request, client, head, headers, () => this.#connect());
    };
    return { ...others, upgrade };
  }

  /** Serves the video process, which has no key to authenticate at other peers. It reaches only their video processes. */
  openTunnel(): Server {
    const upgrade: Handlers['upgrade'] = (request, client, head) => {
      const isAllowed = this.#target !== undefined && hasToken(request, this.#target.token);
      if (!isAllowed || !request.url?.startsWith(peerPathPrefix))
        return refuseUpgrade(
          client.on('error', () => undefined),
          '403 Forbidden',
        );

      const {
        [tokenHeader]: _token,
        [peerHeader]: peer,
        [relayHeader]: relay,
        ...headers
      } = passedHeaders(request, undefined);
      const runner = { peer: String(peer), relay: String(relay) };
      this.#upgrade(request, client, head, headers, () => this.#dialer.connect(runner, { isResumable: true }));
    };
    return openPlainPort({ request: (_request, response) => void response.writeHead(404).end(), upgrade });
  }

  #forward(request: IncomingMessage, response: ServerResponse, headers: IncomingHttpHeaders): void {
    if (this.#tracker.inFlight >= videoRequestsMax) {
      response.writeHead(503, unavailable).end('This peer has too many requests for video.\n');
      return;
    }
    const { pool } = this.#target!;
    (pool ? forward(pool, request, response, headers, this.#tracker) : Promise.resolve('again'))
      .then((outcome) => {
        if (outcome !== 'done' && !isOver(response))
          response.writeHead(503, unavailable).end('The video process of this peer is starting.\n');
      })
      .catch((error) => {
        this.#onFault(error);
        abortResponse(response);
      });
  }

  #upgrade(
    request: IncomingMessage,
    client: Duplex,
    head: Buffer,
    headers: IncomingHttpHeaders,
    open: () => Promise<Duplex>,
  ): void {
    client.on('error', () => client.destroy());
    passUpgrade(request, client, head, headers, { connect: open, tracker: this.#tracker }).then(
      (outcome) => outcome !== 'done' && refuseUpgrade(client, '503 Service Unavailable'),
      (error) => {
        this.#onFault(error);
        client.destroy();
      },
    );
  }

  async #connect(): Promise<Duplex> {
    const { address } = this.#target!;
    if (address === '') throw new Error('the video process is starting');
    return connect({ ...splitAddress(address), ...tcpOptions });
  }
}
