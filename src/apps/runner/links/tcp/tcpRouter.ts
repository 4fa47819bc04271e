import { createServer, type Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { Endpoint, EndpointInstance } from '../../../hosting/index.ts';
import { AppClients } from '../appClients.ts';
import type { DataLinks } from '../dataLinks.ts';
import { linkRetryMs, movingMsMax, readyMsMax, tcpConnectionsMax } from '../limits.ts';
import { tcpOptions } from '../listening.ts';
import { splice } from './splice.ts';

export interface PortOfService {
  /** The port in a container; missing: the one port of the service. */
  readonly port?: number | undefined;
  /** With it the client is a `DatagramStream`. */
  readonly protocol?: 'udp' | undefined;
}

export interface TcpTarget extends Pick<Endpoint, 'app' | 'service'>, PortOfService {
  /** The preferred release; missing: the one that serves. */
  readonly release?: number;
}

/** Connects to an instance on this peer; undefined if that fails. */
export type ConnectHere = (app: string, id: string, port: PortOfService) => Promise<Duplex | undefined>;

/** Passes TCP connections to the instances of services, on this peer and on others. */
export class TcpRouter {
  readonly #links: DataLinks;
  readonly #connectHere: ConnectHere;
  readonly #clients: AppClients;
  #endpoints = new Map<string, Endpoint>();
  /** The links to other peers, with their instances as `APP ID`. */
  readonly #remote = new Map<Duplex, string>();

  constructor(links: DataLinks, connectHere: ConnectHere, clients = new AppClients()) {
    this.#clients = clients;
    this.#links = links;
    this.#connectHere = connectHere;

    links.serve('tcp', async ([app = '', id = '', port, protocol]) => {
      const target = await connectHere(app, id, {
        port: port === undefined ? undefined : Number(port),
        protocol: protocol === 'udp' ? protocol : undefined,
      });
      return target && ((link) => void splice(link, Promise.resolve(target)));
    });
  }

  /** A machine that dies closes nothing, so the links to instances that are gone are closed here. */
  follow(endpoints: readonly Endpoint[]): void {
    this.#endpoints = new Map(endpoints.map((one) => [`${one.app} ${one.service}`, one]));

    const present = new Set(endpoints.flatMap(({ app, instances }) => instances.map(({ id }) => `${app} ${id}`)));
    for (const [link, instance] of this.#remote) if (!present.has(instance)) link.destroy();
  }

  /** The client waits while an instance is replaced, and is closed if none accepts it in time. */
  pass(client: Duplex, target: TcpTarget): void {
    void splice(
      client,
      this.#connect(target, client, () => false),
    );
  }

  /** The same for a client from outside of the application, which wakes that and keeps it awake. */
  passFromOutside(client: Duplex, target: TcpTarget): void {
    if (!client.destroyed) this.#clients.add(target.app, client);

    const isClosed = (): boolean => this.#endpoints.get(`${target.app} ${target.service}`)?.isClosed === true;
    void splice(
      client,
      this.#connect(target, client, () => this.#clients.isHeld(target.app) || isClosed()),
    );
  }

  /** Returns a server that passes its connections to a service. */
  serverFor(target: TcpTarget): Server {
    const server = createServer(tcpOptions, (client) => this.pass(client, target));
    server.maxConnections = tcpConnectionsMax;

    return server;
  }

  async #connect(target: TcpTarget, client: Duplex, isHeld: () => boolean): Promise<Duplex | undefined> {
    const isMoving = this.#endpoints.get(`${target.app} ${target.service}`)?.isMoving;
    const beganMs = performance.now();
    let endMs = beganMs + (isMoving ? movingMsMax : readyMsMax);

    while (!client.destroyed && performance.now() < endMs) {
      if (this.#clients.mustWait(target.app, beganMs)) endMs = Math.max(endMs, performance.now() + readyMsMax);

      for (const instance of isHeld() ? [] : this.#candidatesFor(target)) {
        const link = await this.#dial(instance, target);
        if (link !== undefined) return link;
      }
      await pause(linkRetryMs);
    }

    return undefined;
  }

  /** As with Docker, an unhealthy container is reached too, if there is no other. Equal ones come in random order. */
  #candidatesFor({ app, service, port, protocol, release }: TcpTarget): readonly EndpointInstance[] {
    const endpoint = this.#endpoints.get(`${app} ${service}`);
    if (endpoint === undefined) return [];

    const accepts = ({ state, ports = [], udpPorts = [] }: EndpointInstance): boolean =>
      port === undefined
        ? state === 'ready'
        : state !== 'stopping' && (protocol === 'udp' ? udpPorts : ports).includes(port);
    const rankOf = (one: EndpointInstance): number =>
      2 * Number(one.state !== 'ready') + Number(one.release !== (release ?? endpoint.release)) + Math.random();

    return endpoint.instances
      .filter(accepts)
      .map((instance) => ({ instance, rank: rankOf(instance) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ instance }) => instance);
  }

  async #dial({ id, runner }: EndpointInstance, { app, port, protocol }: TcpTarget): Promise<Duplex | undefined> {
    if (runner === undefined) return this.#connectHere(app, id, { port, protocol });

    const link = await this.#links.open(runner, [
      'tcp',
      app,
      id,
      ...[port, protocol].filter((part) => part !== undefined),
    ]);
    if (link === undefined) return undefined;

    this.#remote.set(link, `${app} ${id}`);
    return link.once('close', () => this.#remote.delete(link));
  }
}
