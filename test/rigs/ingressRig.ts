import { once } from 'node:events';
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type RequestOptions,
  request,
  type Server,
} from 'node:http';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Pool } from 'undici';
import { afterEach } from 'vitest';
import type { Route } from '../../src/apps/hosting/index.ts';
import type { Backend } from '../../src/apps/runner/ingress/backend.ts';
import { forward, newPool } from '../../src/apps/runner/ingress/forward.ts';
import { Ingress } from '../../src/apps/runner/ingress/ingress.ts';
import { PeerLinks } from '../../src/apps/runner/ingress/peerLinks.ts';
import type { Timeouts } from '../../src/apps/runner/ingress/port.ts';
import { RequestLog } from '../../src/apps/runner/ingress/requestLog.ts';
import { RequestTracker } from '../../src/apps/runner/ingress/requestTracker.ts';
import { TrustedProxies } from '../../src/apps/runner/ingress/trustedProxies.ts';
import { listen } from '../../src/apps/runner/links/listening.ts';
import type { PeerDialer } from '../../src/apps/runner/links/peerDialer.ts';
import { authenticate, dial } from '../../src/foundation/network/index.ts';
import { newAuthority, type PeerCredential } from '../../src/foundation/security/index.ts';

export const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

export const portOf = (address: string): number => Number(address.split(':')[1]);

/** A server on this machine, to which the ingress passes requests on. */
export class Instance implements Backend {
  readonly tracker = new RequestTracker();
  readonly headers = {};
  affinityKey = '';
  isReady = true;
  isEnding = false;
  readonly app: string;
  readonly service = 'web';
  readonly id = 'web.1';
  readonly release: number;
  readonly server: Server;
  readonly #port: number;
  readonly #pool: Pool;

  private constructor(server: Server, port: number, release: number, app: string) {
    this.server = server;
    this.#port = port;
    this.release = release;
    this.app = app;
    this.#pool = newPool(`127.0.0.1:${port}`);
    ends.push(() => this.stop());
  }

  static async start(response: RequestListener, release = 1, app = 'shop'): Promise<Instance> {
    const server = createServer({ maxHeaderSize: 2 ** 20 }, response);
    return new Instance(server, portOf(await listen(server, '127.0.0.1', 0)), release, app);
  }

  serve(...[request, response, headers, observer]: Parameters<Backend['serve']>): ReturnType<Backend['serve']> {
    return forward(this.#pool, request, response, headers, this.tracker, observer);
  }

  connect(): Promise<Socket> {
    return Promise.resolve(connect({ port: this.#port, host: '127.0.0.1' }));
  }

  async stop(): Promise<void> {
    if (!this.server.listening) return;
    this.server.close().closeAllConnections();
    await once(this.server, 'close');
  }
}

export const route: Route = {
  app: 'shop',
  service: 'web',
  path: '/',
  domains: [],
  release: 1,
  canary: 0,
  canaryShare: 0,
  others: [],
};

/** Reaches other ingresses at their relay ports. */
export function relayDialer(credential?: PeerCredential): PeerDialer {
  return { connect: async ({ relay }) => authenticate(await dial(relay), credential), pathTo: () => 'older' };
}

interface PlaceOptions {
  readonly proxies?: readonly string[];
  readonly isRedirected?: boolean;
  readonly timeouts?: Timeouts;
}

/** The ingress of a peer with these instances. */
export class Place {
  readonly instances: readonly Instance[];
  readonly ingress: Ingress;
  /** The lines of its log. */
  accessLog = '';
  port = 0;
  relay = '';

  private constructor(instances: readonly Instance[], links: PeerLinks, proxies: readonly string[]) {
    this.instances = instances;
    const log = new RequestLog((app, lines) => this.#note(app, lines));
    this.ingress = new Ingress(
      (app) => instances.filter((one) => one.app === app),
      links,
      log,
      new TrustedProxies(proxies),
    );
  }

  #note(app: string, lines: string): void {
    this.accessLog += lines.replaceAll(/^\S+Z /gm, `${app} `).replaceAll(/ \d+ ms /g, ' ms ');
  }

  static async start(
    instances: readonly Instance[],
    routes: readonly Partial<Route>[] | 'unknown' = [route],
    links = new PeerLinks(relayDialer()),
    { proxies = [], isRedirected = false, timeouts }: PlaceOptions = {},
  ): Promise<Place> {
    const place = new Place(instances, links, proxies);
    if (routes !== 'unknown') {
      const all = routes.map((one) => ({ ...route, ...one }));
      place.ingress.follow(
        all,
        all.flatMap(({ app, domains }) => domains.map((domain) => ({ app, domain, path: '/' }))),
      );
    }

    const servers = [place.ingress.open(isRedirected, timeouts), place.ingress.openRelay()];
    const [outer, relay] = await Promise.all(servers.map((one) => place.ingress.listeners.open(one, '127.0.0.1', 0)));
    place.port = portOf(outer!);
    place.relay = relay!;
    ends.push(() => servers.map((one) => one.close()));
    return place;
  }
}

/** An ingress with an instance for each of these servers. */
export async function serve(...servers: readonly RequestListener[]): Promise<Place> {
  return Place.start(await Promise.all(servers.map((one) => Instance.start(one))));
}

export interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly text: string;
}

export async function ask(port: number, options: RequestOptions = {}, body?: string | Buffer): Promise<Answer> {
  const outgoing = request({ host: '127.0.0.1', port, ...options, headers: { host: 'shop.test', ...options.headers } });
  outgoing.end(body);
  const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
  return { status: response.statusCode!, headers: response.headers, text: await text(response) };
}

/** Sends words as they are, and returns all that comes back until the connection ends. */
export function say(port: number, ...lines: readonly string[]): Promise<string> {
  const socket = connect({ port, host: '127.0.0.1' });
  socket.write([...lines, '', ''].join('\r\n'));
  return text(socket);
}

export const hello: RequestListener = (_request, response) => response.end('hello');
/** As if its process ended. */
export const crash: RequestListener = (request) => request.socket.destroy();
export const echo: RequestListener = (request, response) => request.pipe(response);
export const certificate = { domain: 'shop.test', ...newAuthority(Date.now()) };

export async function http2To(place: Place): Promise<ClientHttp2Session> {
  place.ingress.certificates.follow([certificate], {});
  const session = connectHttp2(`https://127.0.0.1:${place.port}`, {
    servername: 'shop.test',
    rejectUnauthorized: false,
  });
  ends.push(() => session.destroy());
  await once(session, 'connect');
  return session;
}
export const toShop = { ':authority': 'shop.test' };
