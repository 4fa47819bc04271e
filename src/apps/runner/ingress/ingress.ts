import { type IncomingHttpHeaders, type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import type { Server, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { Owner, Route } from '../../hosting/index.ts';
import {
  AppClients,
  type Handlers,
  movingMsMax,
  readyMsMax,
  readyPollMs,
  refuseUpgrade,
  releaseHeader,
} from '../links/index.ts';
import { AccessGuard } from './auth/accessGuard.ts';
import { type Denial, PasswordGuard } from './auth/passwordGuard.ts';
import { ServedNames } from './auth/servedNames.ts';
import type { Backend, Outcome } from './backend.ts';
import { cookieFor } from './canaryRouting.ts';
import { Certificates } from './certificates.ts';
import { Compressor } from './compression/compressor.ts';
import { ContainerRoutes } from './containerRoutes.ts';
import { isRepeatable } from './forward.ts';
import { addressHeader, instanceHeader, internalHeader, passedHeaders, sessionHeader } from './headers.ts';
import { abandonedAfterMs } from './limits.ts';
import { Listeners } from './listeners.ts';
import { clientNameOf } from './overload/clientName.ts';
import { type GuardedRequest, OverloadGuard } from './overload/overloadGuard.ts';
import { respond } from './overload/refusals.ts';
import type { PeerLinks } from './peerLinks.ts';
import { openPlainPort, openPort, type Timeouts } from './port.ts';
import { ReleaseWatch } from './releaseWatch.ts';
import type { RequestLog } from './requestLog.ts';
import { type Ending, RequestOutcomes } from './requestOutcomes.ts';
import { traceOf, withRequestId } from './requestTrace.ts';
import { abortResponse, isOver } from './response.ts';
import { type AddressRoute, hostNameOf, hostOf, isLocalName, RouteTable } from './routeTable.ts';
import { Affinity, SessionTable } from './sessionAffinity.ts';
import { type Choice, choose, chooseHere, isRemote, type Target } from './targetChoice.ts';
import { TrustedProxies } from './trustedProxies.ts';
import { passUpgrade } from './upgrade.ts';
import { VideoProxy } from './videoProxy.ts';
import { isWebhook, Webhooks } from './webhooks/webhooks.ts';

/** A request on its way to an instance. */
interface ProxiedRequest extends GuardedRequest {
  readonly route: AddressRoute;
  readonly affinity: Affinity;
  readonly headers: IncomingHttpHeaders;
  isLeft(): boolean;
}

/** The source of the requests on a port: clients, other services of an application, other ingresses, or this peer. */
type Sender = 'client' | 'service' | 'ingress' | 'peer';

const retrySoon = { 'retry-after': '2' };
const plainText = { 'content-type': 'text/plain; charset=utf-8' };

/** The reverse proxy: forwards requests to the instances of applications, on this peer and on others. */
export class Ingress {
  readonly #backends: (app: string) => readonly Backend[];
  readonly #links: PeerLinks;
  readonly #log: RequestLog;
  readonly #proxies: TrustedProxies;
  readonly #clients: AppClients;
  readonly #table = new RouteTable();
  readonly #sessions = new SessionTable<Target>();
  readonly #passwords = new PasswordGuard(this.#table);
  readonly #compressor = new Compressor();
  #hasRoutes = false;
  readonly certificates = new Certificates();
  readonly containers: ContainerRoutes;
  readonly outcomes = new RequestOutcomes();
  readonly releases = new ReleaseWatch();
  readonly listeners = new Listeners();
  readonly webhooks = new Webhooks();
  readonly servedNames = new ServedNames();
  readonly access: AccessGuard;
  readonly overload: OverloadGuard;
  readonly video: VideoProxy;
  /** Gets each exception for which a request was aborted. */
  onFault: (error: Error) => void = () => undefined;

  /** `backends` returns the instances of an application on this peer. */
  constructor(
    backends: (app: string) => readonly Backend[],
    links: PeerLinks,
    log: RequestLog,
    proxies = new TrustedProxies(),
    clients = new AppClients(),
  ) {
    this.#clients = clients;
    this.#backends = backends;
    this.#links = links;
    this.#log = log;
    this.#proxies = proxies;
    this.access = new AccessGuard(proxies);
    this.containers = new ContainerRoutes(this.#table, this.certificates, this.access);
    this.overload = new OverloadGuard(proxies, this.outcomes);
    this.video = new VideoProxy(links.dialer, proxies, (error) => this.onFault(error));
  }

  /** Until the first call, the requests of clients wait a while, and others get 503. */
  follow(routes: readonly Route[], recipients: readonly Owner[] = []): void {
    this.#hasRoutes = true;
    this.#table.follow(routes, recipients);
    this.#passwords.follow(this.#table.all);
    this.#links.follow(routes);
    this.outcomes.follow(routes);
    this.releases.follow(routes);
    this.overload.follow(routes);
    this.servedNames.follow(routes);
  }

  /**
   * Serves clients. The host and the path of a request select the service. `isRedirected`: plain requests to a host
   * name with a certificate are redirected to the TLS port.
   */
  open(isRedirected: boolean, timeouts?: Timeouts): Server {
    const ofApps = this.#handlers((request) => this.#routeFor(request), 'client');
    const handlers = this.video.forViewers(ofApps);
    const onRequest: Handlers['request'] = (request, response) => {
      const challenge = this.certificates.challengeResponse(request.url);
      const location = this.#redirectOf(request, isRedirected);
      if (challenge !== undefined) response.end(challenge);
      else if (isWebhook(request)) this.webhooks.serve(request, response);
      else if (location !== undefined) response.writeHead(308, { location }).end();
      else this.overload.connections.onRequest(response, () => handlers.request(request, response));
    };

    // A browser tries the next address after a refused connection, but not after 503.
    const onEarlyRequest: Handlers['request'] = (request, response) => {
      if (this.#hasRoutes || isWebhook(request)) return onRequest(request, response);

      void this.#untilRoutes(response).then(() => isOver(response) || onRequest(request, response));
    };

    const { certificates, overload, containers } = this;
    return openPort(
      { ...handlers, request: onEarlyRequest },
      certificates,
      overload.connections,
      containers.bypassByName,
      timeouts,
    );
  }

  /** Returns a function that takes a client of a published port, if that port leads to the HTTP port of its service. */
  openPublished(): (client: Socket) => boolean {
    const { certificates, overload, containers } = this;
    const handlers = this.#handlers(({ socket }) => containers.routeAt(socket), 'client');
    let server: Server | undefined;

    return (client) => {
      if (!containers.isHttpAt(client)) return false;

      server ??= openPort(handlers, certificates, overload.connections, containers.bypassAtPort);
      this.listeners.adopt(server, client);
      return true;
    };
  }

  /** Serves other services of an application. */
  openFor(app: string, service: string): Server {
    return openPlainPort(this.#handlers(() => this.#table.of(app, service), 'service'));
  }

  /** Serves this peer, whose requests name their service and have the headers of a proxy. They pass closed routes. */
  openForPeer(): Server {
    return openPlainPort(this.#handlers(({ headers }) => this.#routeNamed(headers[releaseHeader]), 'peer'));
  }

  /** Serves the ingresses of other peers, which name the service in a header. Their requests are not relayed again. `extend` adds handlers for other purposes. */
  openRelay(extend = (handlers: Handlers) => handlers): Server {
    const handlers = this.#handlers(
      ({ headers }) => this.#routeNamed(headers[releaseHeader], headers[addressHeader]?.toString()),
      'ingress',
    );
    const onRequest: Handlers['request'] = (request, response) => {
      const name = request.headers[sessionHeader];
      if (name === undefined || request.headers[releaseHeader] !== undefined)
        return handlers.request(request, response);

      const route = this.#routeNamed(name);
      const owner = route && this.#sessions.get(route, String(name).split(' ')[2] ?? '');
      if (owner === undefined || isRemote(owner)) response.writeHead(404).end();
      else response.end(String(owner.release));
    };
    return openPlainPort(extend(this.video.forPeers({ ...handlers, request: onRequest })));
  }

  #routeFor(request: IncomingMessage): AddressRoute | undefined {
    const host = hostOf(request);
    const route = this.#table.find(host, request.url ?? '/', () => this.access.isLocal(request));
    if (route?.hasUnknownNames) this.servedNames.note(route.app, host, this.#proxies.originOf(request).address);

    return route;
  }

  /** Takes a promise only if a check does. */
  #denialOf(proxied: ProxiedRequest): Denial | undefined | Promise<Denial | undefined> {
    const byOrigin = this.access.denialOf(proxied);
    if (byOrigin instanceof Promise) return byOrigin.then((denial) => denial ?? this.#passwords.denialOf(proxied));

    return byOrigin ?? this.#passwords.denialOf(proxied);
  }

  async #untilRoutes(response: ServerResponse): Promise<void> {
    const endMs = performance.now() + readyMsMax;

    while (!this.#hasRoutes && !isOver(response) && performance.now() < endMs) await pause(readyPollMs);
  }

  /** `header` begins with the application and the service. */
  #routeNamed(header: IncomingHttpHeaders[string], address?: string): AddressRoute | undefined {
    const [app = '', service = ''] = String(header ?? '').split(' ');
    return this.#table.of(app, service, address);
  }

  /** Returns the redirect target for `www.` of a domain, or for a request without TLS. */
  #redirectOf(request: IncomingMessage, isRedirected: boolean): string | undefined {
    const host = hostOf(request);
    const url = request.url ?? '';
    const domain = this.#table.domainBehindWww(host);
    if (domain === undefined && !isRedirected) return undefined;

    const name = domain ?? hostNameOf(host);
    const hasTls = isRedirected && this.#mustUseTls(name);
    if (!url.startsWith('/') || (domain === undefined && !hasTls)) return undefined;

    const { scheme } = this.#proxies.originOf(request);
    if (hasTls && scheme === 'http') return `https://${name}${url}`;
    return domain && `${scheme}://${domain}${/:\d+$/.exec(host)?.[0] ?? ''}${url}`;
  }

  /** A proxy with a plain port redirects by itself, and answers its own challenges there. */
  #mustUseTls(name: string): boolean {
    const own = this.containers.tlsServerFor(name, true);

    return own === undefined ? this.certificates.contextFor(name) !== undefined : own.httpPort === own.tlsPort;
  }

  #handlers(routeOf: (request: IncomingMessage) => AddressRoute | undefined, sender: Sender): Handlers {
    const isRelayed = sender === 'ingress';
    // Other senders use a route that has not reached this ingress yet.
    const isUnknown = (): boolean => this.#hasRoutes && sender === 'client';
    const proxiedOf = (request: IncomingMessage, route: AddressRoute, isLeft: () => boolean): ProxiedRequest => {
      const affinity = new Affinity(request, route);
      const hasOrigin = isRelayed || sender === 'peer';
      const headers = passedHeaders(request, hasOrigin ? undefined : this.#proxies.originOf(request));
      // The session ID is read from the response.
      if (affinity.isHandshake) delete headers['accept-encoding'];

      const isInternal = isRelayed ? request.headers[internalHeader] !== undefined : sender !== 'client';
      const client = isInternal ? undefined : clientNameOf(String(headers['x-real-ip']));
      return { request, route, client, isRelayed, affinity, headers, isLeft };
    };
    return {
      request: (request, response) => {
        const isRepeated = isRelayed && isRepeatable(request);
        this.listeners.begin(response, isRepeated);

        const route = routeOf(request);
        if (route === undefined) return isRepeated ? abortResponse(response) : refuse(request, response, isUnknown());

        const proxied = proxiedOf(request, route, () => isOver(response));
        if (!isRelayed) this.#log.begin(route, request, proxied.headers, response);
        if (!this.overload.admit(proxied, response)) return;

        this.#pass(proxied, response).catch((error) => {
          this.onFault(error);
          abortResponse(response);
        });
      },
      upgrade: (request, client, head) => {
        client.on('error', () => client.destroy());
        const route = routeOf(request);
        if (route === undefined)
          return refuseUpgrade(client, isUnknown() ? '404 Not Found' : '503 Service Unavailable');

        const proxied = proxiedOf(request, route, () => client.destroyed);
        if (!this.overload.admitUpgrade(proxied, client)) return;

        this.#upgrade(proxied, client, head).catch((error) => {
          this.onFault(error);
          client.destroy();
        });
      },
    };
  }

  /** Counts a request until its response is closed, with one listener for all counts. */
  #count(proxied: ProxiedRequest, response: ServerResponse): void {
    const { route, request, affinity } = proxied;
    const endUse = isFromOutside(proxied) ? this.#clients.begin(route.app) : undefined;
    const endOutcome = affinity.isLongPoll ? undefined : this.outcomes.begin(route, request, response);

    response.on('close', () => {
      endUse?.();
      endOutcome?.();
      if (isFromOutside(proxied) && !affinity.isLongPoll) this.releases.count(route, request, response);
    });
  }

  async #pass(proxied: ProxiedRequest, response: ServerResponse): Promise<void> {
    const { request, route, isRelayed, affinity } = proxied;

    const checked = this.#denialOf(proxied);
    const denial = checked instanceof Promise ? await checked : checked;
    if (denial !== undefined) return respond(response, denial.status, denial.headers, denial.text);
    if (proxied.isLeft()) return;

    if (!isRelayed) this.#count(proxied, response);

    const bodyStart = this.overload.waitForBody(proxied, response);
    if (bodyStart !== undefined) {
      await bodyStart;
      if (proxied.isLeft() || response.headersSent) return;
    }

    const compressor = isFromOutside(proxied) && !route.isUncompressed ? this.#compressor : undefined;
    const outcome = await this.#try(proxied, ({ target, releaseChoice }) => {
      if (releaseChoice.isNew) response.setHeader('set-cookie', cookieFor(target.release, route));
      else if (response.hasHeader('set-cookie')) response.removeHeader('set-cookie');
      noteTarget(response, target);

      const key = isRemote(target) ? '' : target.affinityKey;
      const onSession = (session: string): void => this.#sessions.set(route, session, target);

      return this.overload.pass(proxied, response, target, (guard) =>
        target.serve(
          request,
          response,
          headersFor(proxied, target, this.#passwords),
          affinity.observer(key, onSession, guard, compressor),
          route.extra?.port,
        ),
      );
    });

    const isRepeatedElsewhere = isRelayed && isRepeatable(request);
    if (outcome === 'again' && !isRepeatedElsewhere) this.outcomes.onRefused(route);
    if (outcome === 'done' || proxied.isLeft()) return;

    withRequestId(response);
    if (outcome === 'invalid') response.writeHead(502).end('The application sent an invalid response.\n');
    // The relaying ingress finds another instance sooner.
    else if (isRepeatedElsewhere) abortResponse(response);
    else if (outcome === 'broken') response.writeHead(502).end('The application ended before it answered.\n');
    else response.writeHead(503, retrySoon).end(`No instance of ${route.app} is ready.\n`);
  }

  async #upgrade(proxied: ProxiedRequest, client: Duplex, head: Buffer): Promise<void> {
    const denial = await this.#denialOf(proxied);
    if (denial !== undefined) return denyUpgrade(client, denial);
    if (isFromOutside(proxied) && !proxied.isLeft()) this.#clients.add(proxied.route.app, client);

    const beganMs = performance.now();
    const count = (ending: Ending): void => {
      if (!proxied.isRelayed) this.outcomes.count(proxied.route, ending);
    };
    const onStatus = (status: number): void => count(status >= 500 ? 'failed' : 'answered');

    const outcome = await this.#try(proxied, ({ target }) =>
      passUpgrade(
        proxied.request,
        client,
        head,
        { ...headersFor(proxied, target, this.#passwords), ...target.headers },
        { connect: () => target.connect(proxied.route.extra?.port), tracker: target.tracker },
        onStatus,
      ),
    );
    if (outcome === 'done') return;

    if (!proxied.isLeft()) count('failed');
    else if (performance.now() - beganMs > abandonedAfterMs) count('abandoned');

    if (outcome === 'again' && !proxied.isRelayed) this.outcomes.onRefused(proxied.route);
    if (proxied.isRelayed) client.destroy();
    else refuseUpgrade(client, outcome === 'broken' ? '502 Bad Gateway' : '503 Service Unavailable');
  }

  /** Tries one target after the other until one accepts the request. */
  async #try(proxied: ProxiedRequest, attempt: (choice: Choice) => Promise<Outcome>): Promise<Outcome> {
    const owner = proxied.affinity.session === '' ? undefined : await this.#ownerOf(proxied);
    let tried: Target[] = [];
    /** Targets on peers that could not be reached. They get another chance, because another path may be found. */
    const unreached: Target[] = [];
    // Try at most one other instance: a request that crashes its instance must not crash all of them.
    let repeats = proxied.isRelayed || !isRepeatable(proxied.request) ? 0 : 1;
    const beganMs = performance.now();
    let endMs: number | undefined;

    for (;;) {
      const choice = this.#choose(proxied, owner, tried);
      if (choice === undefined) {
        if (this.#clients.mustWait(proxied.route.app, beganMs)) endMs = undefined;
        endMs ??= performance.now() + (proxied.route.isMoving ? movingMsMax : readyMsMax);
        // The relaying ingress finds another instance sooner.
        const isRepeatedElsewhere = proxied.isRelayed && isRepeatable(proxied.request);
        if (isRepeatedElsewhere || proxied.isLeft() || performance.now() > endMs) return 'again';

        await pause(readyPollMs);
        tried = tried.filter((one) => !unreached.includes(one));
        unreached.length = 0;
        continue;
      }

      let outcome = await attempt(choice);
      // The invalid bytes may be the surplus of an earlier response on that connection.
      if (outcome === 'invalid' && isRepeatable(proxied.request)) outcome = await attempt(choice);
      if (outcome === 'done' || outcome === 'invalid' || (outcome === 'broken' && repeats-- === 0)) return outcome;
      tried.push(choice.target);

      // The only instance may just have closed an idle connection.
      const isOnlyOne = outcome === 'broken' && !proxied.isLeft() && this.#choose(proxied, owner, tried) === undefined;
      if (isOnlyOne) outcome = await attempt(choice);
      if (outcome === 'done') return outcome;
      if (outcome === 'again' && isRemote(choice.target)) unreached.push(choice.target);
    }
  }

  /** Returns the owner of a Socket.IO session. Its handshake may have come through another ingress. */
  async #ownerOf({ route, isRelayed, affinity: { session } }: ProxiedRequest): Promise<Target | undefined> {
    const known = this.#sessions.get(route, session);
    const isCurrent = known !== undefined && (!isRemote(known) || this.#links.to(route).includes(known));
    if (isCurrent || isRelayed) return known;
    const found = await this.#links.findSession(route, session);
    if (found !== undefined) this.#sessions.set(route, session, found);
    return found;
  }

  /** Chooses an instance that can take the request now; undefined if there is none, or the client has left. */
  #choose(proxied: ProxiedRequest, owner: Target | undefined, tried: readonly Target[]): Choice | undefined {
    if (proxied.isLeft() || (isFromOutside(proxied) && this.#clients.isHeld(proxied.route.app))) return undefined;
    if (proxied.client !== undefined && this.#table.of(proxied.route.app, proxied.route.service)?.isClosed)
      return undefined;

    const { request, route, isRelayed, affinity } = proxied;
    const here = this.#backends(route.app).filter((one) => one.service === route.service && !tried.includes(one));
    const others = this.#links.to(route).filter((one) => !tried.includes(one));
    const candidates = { here, others, affinity, owner };
    return isRelayed
      ? chooseHere(Number(String(request.headers[releaseHeader]).split(' ')[2]), candidates)
      : choose(request, route, candidates);
  }
}

/** Only such a request wakes an application, and keeps it awake. */
function isFromOutside({ client, isRelayed }: ProxiedRequest): boolean {
  return client !== undefined && !isRelayed;
}

function headersFor(proxied: ProxiedRequest, target: Target, passwords: PasswordGuard): IncomingHttpHeaders {
  const { headers, client, route } = proxied;
  if (client === undefined) {
    // A route has one of these only when all peers know the header.
    const mustMark = isRemote(target) && (route.protection ?? route.logins) !== undefined;
    return mustMark ? { ...headers, [internalHeader]: '1' } : headers;
  }

  if (isRemote(target)) return route.extra ? { ...headers, [addressHeader]: route.extra.address } : headers;
  if (!passwords.hasLogin(proxied)) return headers;

  // An instance could log the password, or take it for one of its own.
  const { authorization: _checked, ...others } = headers;
  return others;
}

/** The ingress that logs a relayed request learns its instance from a header. */
function noteTarget(response: ServerResponse, target: Target): void {
  const trace = traceOf(response);

  if (trace !== undefined) {
    trace.instance = isRemote(target) ? undefined : target.id;
    trace.peer = isRemote(target) ? target.peer : undefined;
  } else if (!isRemote(target)) response.setHeader(instanceHeader, target.id);
}

function denyUpgrade(client: Duplex, { status, headers }: Denial): void {
  refuseUpgrade(client, `${status} ${STATUS_CODES[status]}`, headers);
}

/** `isUnknown`: there is no such application. Otherwise this ingress does not know its routes yet. */
function refuse(request: IncomingMessage, response: ServerResponse, isUnknown: boolean): void {
  const host = hostOf(request) || 'a request without a host';
  const hint = isLocalName(hostNameOf(host)) ? ' Such a name works only on the server, and through no proxy.' : '';
  if (isUnknown) response.writeHead(404, plainText).end(`There is no application for ${host}.${hint}\n`);
  else response.writeHead(503, { ...plainText, ...retrySoon }).end('This peer is starting.\n');
}
