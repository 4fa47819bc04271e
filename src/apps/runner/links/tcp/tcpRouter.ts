import { createServer, type Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { Endpoint, EndpointInstance } from '../../../hosting/index.ts';
import { AppClients } from '../appClients.ts';
import type { DataLinks } from '../dataLinks.ts';
import { linkRetryMs, movingMsMax, readyMsMax, tcpConnectionsMax } from '../limits.ts';
import { tcpOptions } from '../listening.ts';
import { candidatesOf, type InstanceChoice, type PortOfService } from './instanceChoice.ts';
import { splice } from './splice.ts';

export interface TcpTarget extends Pick<Endpoint, 'app' | 'service'>, InstanceChoice {}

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

    links.serve('tcp', async ([app = '', id = '', port, protocol, caller]) => {
      const target = await connectHere(app, id, {
        port: port === undefined ? undefined : Number(port),
        protocol: protocol === 'udp' ? protocol : undefined,
        caller,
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

  #candidatesFor(target: TcpTarget): readonly EndpointInstance[] {
    const endpoint = this.#endpoints.get(`${target.app} ${target.service}`);

    return endpoint === undefined ? [] : candidatesOf(endpoint, target);
  }

  async #dial({ id, runner }: EndpointInstance, target: TcpTarget): Promise<Duplex | undefined> {
    const { app, port, protocol, caller } = target;
    if (runner === undefined) return this.#connectHere(app, id, { port, protocol, caller });

    // Older peers ignore the caller.
    const parts = caller === undefined ? [port, protocol] : [port, protocol ?? 'tcp', caller];
    const link = await this.#links.open(runner, ['tcp', app, id, ...parts.filter((part) => part !== undefined)]);
    if (link === undefined) return undefined;

    this.#remote.set(link, `${app} ${id}`);
    return link.once('close', () => this.#remote.delete(link));
  }
}
