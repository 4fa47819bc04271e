import type { Server, Socket } from 'node:net';
import type { Endpoint } from '../../../../hosting/index.ts';
import { tcpConnectionsMax } from '../../../links/index.ts';
import { Namespace } from '../../../machine/index.ts';
import { type ContainerTask, serviceOf } from '../../../workload/index.ts';
import {
  blockAt,
  blockSize,
  blocksMax,
  containerAddressAt,
  containersMax,
  Numbering,
  serviceAddressAt,
  serviceNetwork,
  switchAddress,
} from './addresses.ts';
import { configure, type PrivateNetwork } from './privateNetwork.ts';
import { SocketProcess } from './socketProcess.ts';

/** The ports at which containers find the services that are no containers. */
export const fixedPorts = { http: 80, tcp: 7000, redis: 6379, postgres: 5432 } as const;

/** A container on the switch. */
export interface Member {
  readonly task: ContainerTask;
  readonly network: PrivateNetwork;
  /** Gets the addresses of the services of its application by their host names, now and after each change. */
  onNames(addresses: ReadonlyMap<string, string>, own: string): void;
  /** Takes a connection that it has made to one of them. */
  onConnection(socket: Socket, endpoint: Endpoint, port: number): void;
}

/**
 * A network namespace with a link to each container of this peer. It has the addresses of all services, and listens
 * wherever one of their instances does. It forwards no packets, so containers reach each other only through the runner.
 */
export class ServiceSwitch {
  readonly #namespace = new Namespace('net');
  readonly #sockets = new SocketProcess(this.#namespace);
  readonly #members = new Map<string, Member>();
  readonly #memberNumbers = new Numbering<Member>(containersMax);
  readonly #blocks = new Numbering<string>(blocksMax);
  readonly #serviceNumbers = new Map<string, Numbering<string>>();
  /** By `ADDRESS:PORT`. */
  readonly #listeners = new Map<string, Promise<Server | undefined>>();
  #endpoints: readonly Endpoint[] = [];
  #endpointsByAddress = new Map<string, Endpoint>();

  follow(endpoints: readonly Endpoint[]): void {
    this.#endpoints = endpoints;

    const apps = new Set([...this.#members.values()].map(({ task }) => task.app));
    this.#blocks.retain((app) => apps.has(app));
    for (const app of this.#serviceNumbers.keys()) if (!apps.has(app)) this.#serviceNumbers.delete(app);
    this.#endpointsByAddress = new Map([...apps].flatMap((app) => this.#addressesOf(app)));

    this.#updateListeners();
    for (const [address, member] of this.#members) member.onNames(this.#namesFor(member, address), address);
  }

  /** Resolves when the container can reach the services that listen. The link ends with its network. */
  async add(member: Member): Promise<void> {
    const number = this.#memberNumbers.of(member);
    const address = containerAddressAt(number);
    const link = `c${number}`;
    this.#members.set(address, member);

    await configure(this.#namespace, [
      'link set lo up',
      `route replace local ${serviceNetwork} dev lo`,
      `link add ${link} type veth peer name eth0 netns ${member.network.path}`,
      `address add ${switchAddress} peer ${address} dev ${link}`,
      `link set ${link} up`,
    ]);
    await configure(member.network, [
      `address add ${address} peer ${switchAddress} dev eth0`,
      'link set eth0 up',
      `route add ${blockAt(this.#blocks.of(member.task.app))} via ${switchAddress}`,
    ]);

    this.follow(this.#endpoints);
    await Promise.all(this.#listeners.values());
  }

  remove(member: Member): void {
    for (const [address, other] of this.#members) if (other === member) this.#members.delete(address);
    this.#memberNumbers.retain((other) => other !== member);
    this.follow(this.#endpoints);
  }

  /** Returns undefined if the container refuses the connection. */
  connect(address: string, port: number): Promise<Socket | undefined> {
    return this.#sockets.connect(address, port);
  }

  #addressesOf(app: string): readonly (readonly [string, Endpoint])[] {
    const own = this.#endpoints.filter((endpoint) => endpoint.app === app);
    const numbers = this.#serviceNumbers.get(app) ?? new Numbering<string>(blockSize);
    this.#serviceNumbers.set(app, numbers);
    numbers.retain((name) => own.some(({ service }) => service === name));

    return own.map((endpoint) => [serviceAddressAt(this.#blocks.of(app), numbers.of(endpoint.service)), endpoint]);
  }

  /** Programs listen on the name of their own service, so that name has the address of the container. */
  #namesFor({ task }: Member, own: string): ReadonlyMap<string, string> {
    const pairs = [...this.#endpointsByAddress].flatMap(([address, { app, service, names }]) =>
      app === task.app ? names.map((name) => [name, service === serviceOf(task) ? own : address] as const) : [],
    );
    return new Map(pairs);
  }

  /** A port without a listening instance refuses connections, which scripts that wait for a service rely on. */
  #updateListeners(): void {
    const wanted = new Set<string>();

    for (const [address, { kind, instances }] of this.#endpointsByAddress)
      for (const port of kind === 'container' ? instances.flatMap(({ ports = [] }) => ports) : [fixedPorts[kind]]) {
        const key = `${address}:${port}`;
        wanted.add(key);
        if (!this.#listeners.has(key)) this.#listeners.set(key, this.#listen(key, address, port));
      }

    for (const [key, listener] of this.#listeners) {
      if (wanted.has(key)) continue;

      this.#listeners.delete(key);
      void listener.then((server) => server?.close());
    }
  }

  /** After a failure the next call of `follow` tries again. */
  async #listen(key: string, address: string, port: number): Promise<Server | undefined> {
    const server = await this.#sockets.listen(address, port).catch(() => undefined);
    if (server === undefined) {
      this.#listeners.delete(key);
      return undefined;
    }

    server.maxConnections = tcpConnectionsMax;
    return server.on('error', () => undefined).on('connection', (socket) => this.#accept(socket, address, port));
  }

  /** CONT-3: the source address names the container, which cannot forge one. */
  #accept(socket: Socket, address: string, port: number): void {
    socket.setNoDelay().on('error', () => socket.destroy());

    const member = this.#members.get(socket.remoteAddress ?? '');
    const endpoint = this.#endpointsByAddress.get(address);
    if (endpoint !== undefined && member?.task.app === endpoint.app) member.onConnection(socket, endpoint, port);
    else socket.destroy();
  }
}
