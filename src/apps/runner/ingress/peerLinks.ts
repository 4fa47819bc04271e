import type { Socket } from 'node:net';
import type { buildConnector, Pool } from 'undici';
import type { Route } from '../../hosting/index.ts';
import {
  connectMsMax,
  type PeerDialer,
  type RemoteRunner,
  releaseHeader,
  responseHeaderBytesMax,
} from '../links/index.ts';
import type { Backend } from './backend.ts';
import { forward, newPool } from './forward.ts';
import { sessionHeader } from './headers.ts';
import { peerIdleMsMax } from './limits.ts';
import { RequestTracker } from './requestTracker.ts';
import { affinityKeyOf } from './sessionAffinity.ts';

/** An instance on another peer. The ingress there chooses which one. */
export interface RemoteBackend extends Pick<Backend, 'headers' | 'tracker' | 'serve' | 'connect'> {
  readonly peer: string;
  readonly release: number;
  /** The affinity keys of the ready instances of the release on that peer. */
  affinityKeys: readonly string[];
  /** Infinite while no path works; 0 for an older peer, whose distance is not measured. */
  roundTripMs: number;
}

/** Busy clients have streams of their own. They would take all idle ones, and other clients would wait for new ones. */
type Lane = 'usual' | 'busy';

/** The HTTP connections of one lane to a peer, over one path. */
interface PeerPool {
  readonly name: string;
  readonly peer: string;
  readonly pathId: string | undefined;
  readonly pool: Pool;
}

/** The instances on other peers, and the connections to the ingresses there. */
export class PeerLinks {
  readonly dialer: PeerDialer;
  readonly #pools = new Map<string, PeerPool>();
  /** Pools that take no more requests, and complete their open ones. */
  readonly #retired = new Set<PeerPool>();
  /** The relays of the peers that have ready instances. */
  #relays = new Map<string, string>();
  #targets = new Map<string, readonly RemoteBackend[]>();

  constructor(dialer: PeerDialer) {
    this.dialer = dialer;
  }

  follow(routes: readonly Route[]): void {
    const before = this.#relays;
    this.#relays = new Map(routes.flatMap(({ others }) => others.map(({ peer, relay }) => [peer, relay] as const)));
    this.#targets = new Map(routes.map((route) => [nameOf(route), this.#targetsOf(route)]));

    for (const { peer, pool } of this.#pools.values()) {
      const relay = before.get(peer);
      const isGone = relay !== undefined && !this.#relays.has(peer);
      if (isGone && this.dialer.pathTo(peer) === 'older') this.#probe({ peer, relay }, pool);
    }
    this.onPaths();
  }

  /** Moves new requests to the best paths. */
  onPaths(): void {
    for (const targets of this.#targets.values())
      for (const target of targets) target.roundTripMs = this.#roundTripTo(target.peer);

    for (const one of this.#pools.values())
      if (!this.#relays.has(one.peer) || one.pathId !== this.#pathIdOf(one.peer)) this.#retire(one);

    // A peer without instances still completes its open requests. One that is silent too has probably lost power.
    for (const { peer, pool } of this.#retired) {
      const path = this.dialer.pathTo(peer);
      if (!this.#relays.has(peer) && path !== 'older' && path?.state === 'silent') void pool.destroy();
    }
  }

  to(route: Route): readonly RemoteBackend[] {
    return this.#targets.get(nameOf(route)) ?? [];
  }

  /**
   * Asks the other peers with instances of a service for the owner of a Socket.IO session. Undefined if none has it.
   */
  findSession(route: Route, session: string): Promise<RemoteBackend | undefined> {
    const targets = this.to(route);
    const headers = { [sessionHeader]: `${nameOf(route)} ${session}` };
    const timeouts = { headersTimeout: connectMsMax, bodyTimeout: connectMsMax };
    const findAt = async (peer: string): Promise<RemoteBackend> => {
      const { body } = await this.#poolTo(peer, 'usual').request({ method: 'GET', path: '/', headers, ...timeouts });
      const release = Number(await body.text());
      const found = targets.find((one) => one.peer === peer && one.release === release);
      if (found === undefined) throw new Error(`${peer} does not have the session`);
      return found;
    };

    return Promise.any([...new Set(targets.map(({ peer }) => peer))].map(findAt)).catch(() => undefined);
  }

  /** An instance that is still there keeps its count of requests. */
  #targetsOf(route: Route): readonly RemoteBackend[] {
    const known = this.to(route);
    return route.others.flatMap(({ peer, releases, instances = [] }) =>
      releases.map((release) => {
        const target =
          known.find((one) => one.peer === peer && one.release === release) ?? this.#newTarget(route, peer, release);
        const own = instances.filter((one) => one.release === release);
        target.affinityKeys = own.map(({ id }) => affinityKeyOf(route.app, id));
        return target;
      }),
    );
  }

  #newTarget(route: Route, peer: string, release: number): RemoteBackend {
    const tracker = new RequestTracker();
    const releaseHeaders = { [releaseHeader]: `${nameOf(route)} ${release}` };
    return {
      peer,
      release,
      tracker,
      headers: releaseHeaders,
      affinityKeys: [],
      roundTripMs: this.#roundTripTo(peer),
      serve: (request, response, headers, observer) => {
        const pool = this.#poolTo(peer, observer?.guard?.isOfBusyClient ? 'busy' : 'usual');
        return forward(pool, request, response, { ...headers, ...releaseHeaders }, tracker, observer);
      },
      connect: () => this.#connect(peer),
    };
  }

  #roundTripTo(peer: string): number {
    const path = this.dialer.pathTo(peer);
    if (path === 'older') return 0;
    return path?.state === 'responsive' ? path.roundTripMs : Number.POSITIVE_INFINITY;
  }

  #pathIdOf(peer: string): string | undefined {
    const path = this.dialer.pathTo(peer);
    return path === 'older' ? this.#relays.get(peer) : path?.channel;
  }

  async #connect(peer: string): Promise<Socket> {
    const relay = this.#relays.get(peer);
    if (relay === undefined) throw new Error(`${peer} has no ready instance any more`);
    return (await this.dialer.connect({ peer, relay })) as Socket;
  }

  #poolTo(peer: string, lane: Lane): Pool {
    const name = `${peer} ${lane}`;
    const known = this.#pools.get(name);
    if (known !== undefined) return known.pool;

    const connect: buildConnector.connector = (_options, done) => {
      this.#connect(peer).then(
        (socket) => done(null, socket),
        (error: Error) => done(error, null),
      );
    };
    const pool = newPool('peer', {
      connect,
      // The other ingress adds headers.
      maxHeaderSize: 2 * responseHeaderBytesMax,
      keepAliveMaxTimeout: peerIdleMsMax,
    });
    this.#pools.set(name, { name, peer, pathId: this.#pathIdOf(peer), pool });
    return pool;
  }

  #retire(one: PeerPool): void {
    this.#pools.delete(one.name);
    this.#retired.add(one);
    one.pool.close(() => this.#retired.delete(one));
  }

  /** Aborts the open requests to an older peer if it is dead. A machine that refuses the probe is alive. */
  #probe(runner: RemoteRunner, pool: Pool): void {
    this.dialer.connect(runner).then(
      (socket) => socket.destroy(),
      ({ code }: NodeJS.ErrnoException) => {
        if (code !== 'ECONNREFUSED') void pool.destroy();
      },
    );
  }
}

function nameOf({ app, service }: Route): string {
  return `${app} ${service}`;
}
