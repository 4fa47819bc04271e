import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { buildConnector, Pool } from 'undici';
import { splitAddress } from '../../base/index.ts';
import type { Route } from '../../hosting/index.ts';
import { dialSecured, type PeerCredential } from '../../security/index.ts';
import { connectMsMax, responseHeaderBytesMax } from '../limits.ts';
import type { Backend } from './backend.ts';
import { forward, newPool } from './forward.ts';
import { releaseHeader, sessionHeader } from './headers.ts';
import { tcpOptions } from './port.ts';
import { RequestTracker } from './requestTracker.ts';
import { affinityKeyOf } from './sessionAffinity.ts';

/** An instance on another peer. The ingress there chooses which one. */
export interface RemoteBackend extends Pick<Backend, 'headers' | 'tracker' | 'serve' | 'connect'> {
  readonly relay: string;
  readonly release: number;
  /** The affinity keys of the ready instances of the release on that peer. */
  affinityKeys: readonly string[];
}

/** Connections to the ingresses of other peers. In a system with TLS both sides authenticate. */
export class PeerLinks {
  readonly #credential: PeerCredential | undefined;
  readonly #waitMsMax: number;
  readonly #pools = new Map<string, Pool>();
  #targets = new Map<string, readonly RemoteBackend[]>();

  constructor(credential: PeerCredential | undefined, waitMsMax = connectMsMax) {
    this.#credential = credential;
    this.#waitMsMax = waitMsMax;
  }

  follow(routes: readonly Route[]): void {
    const before = this.#targets;
    this.#targets = new Map(
      routes.map((route) => {
        const name = `${route.app} ${route.service}`;
        const known = [...(before.get(name) ?? [])];
        // An instance that is still there keeps its count of requests.
        const take = (relay: string, release: number): RemoteBackend => {
          const at = known.findIndex((one) => one.relay === relay && one.release === release);
          return at < 0 ? this.#backend(relay, `${name} ${release}`, release) : known.splice(at, 1)[0]!;
        };
        const targets = route.others.flatMap(({ relay, releases, instances = [] }) =>
          releases.map((release) => {
            const own = instances.filter((one) => one.release === release);
            return Object.assign(take(relay, release), {
              affinityKeys: own.map(({ id }) => affinityKeyOf(route.app, id)),
            });
          }),
        );
        return [name, targets];
      }),
    );
    const used = new Set(routes.flatMap(({ others }) => others.map(({ relay }) => relay)));
    for (const [relay, pool] of this.#pools) {
      if (used.has(relay)) continue;
      this.#pools.delete(relay);
      void pool.close();
      this.#forget(relay, pool);
    }
  }

  /** A peer without instances still completes its open requests. A dead one does not, and only a probe detects that. */
  #forget(relay: string, pool: Pool): void {
    this.connect(relay).then(
      (socket) => socket.destroy(),
      ({ code }: NodeJS.ErrnoException) => {
        if (code !== 'ECONNREFUSED') void pool.destroy();
      },
    );
  }

  to({ app, service }: Route): readonly RemoteBackend[] {
    return this.#targets.get(`${app} ${service}`) ?? [];
  }

  /**
   * Asks the other peers with instances of a service for the owner of a Socket.IO session. Undefined if none has it.
   */
  findSession(route: Route, session: string): Promise<RemoteBackend | undefined> {
    const targets = this.to(route);
    const headers = { [sessionHeader]: `${route.app} ${route.service} ${session}` };
    const timeouts = { headersTimeout: this.#waitMsMax, bodyTimeout: this.#waitMsMax };
    const findAt = async (relay: string): Promise<RemoteBackend> => {
      const { body } = await this.#poolTo(relay).request({ method: 'GET', path: '/', headers, ...timeouts });
      const release = Number(await body.text());
      const found = targets.find((one) => one.relay === relay && one.release === release);
      if (found === undefined) throw new Error(`${relay} does not have the session`);
      return found;
    };
    return Promise.any([...new Set(targets.map(({ relay }) => relay))].map(findAt)).catch(() => undefined);
  }

  #backend(relay: string, wanted: string, release: number): RemoteBackend {
    const tracker = new RequestTracker();
    const releaseHeaders = { [releaseHeader]: wanted };
    return {
      ...{ relay, release, tracker, headers: releaseHeaders, affinityKeys: [] },
      serve: (request, response, headers, observer) =>
        forward(this.#poolTo(relay), request, response, { ...headers, ...releaseHeaders }, tracker, observer),
      connect: () => this.connect(relay),
    };
  }

  #poolTo(relay: string): Pool {
    const known = this.#pools.get(relay);
    if (known !== undefined) return known;
    const connector: buildConnector.connector = (_options, done) => {
      this.connect(relay).then(
        (socket) => done(null, socket as Socket),
        (error: Error) => done(error, null),
      );
    };
    // The other ingress adds headers.
    const pool = newPool(relay, { connect: connector, maxHeaderSize: 2 * responseHeaderBytesMax });
    this.#pools.set(relay, pool);
    return pool;
  }

  /** Opens a connection to the relay of another peer. */
  connect(relay: string): Promise<Duplex> {
    const tcp = connect({ ...splitAddress(relay), ...tcpOptions });
    return new Promise((resolve, reject) => {
      const done = (socket: Socket): void => {
        tcp.setTimeout(0);
        resolve(socket);
      };
      tcp.setTimeout(this.#waitMsMax, () => tcp.destroy(new Error(`${relay} does not answer`)));
      tcp.on('error', reject).once('close', () => reject(new Error(`${relay} has closed the connection`)));
      tcp.once('connect', () => {
        if (this.#credential === undefined) done(tcp);
        else dialSecured(tcp, this.#credential, done, (reason) => reject(new Error(reason)));
      });
    });
  }
}
