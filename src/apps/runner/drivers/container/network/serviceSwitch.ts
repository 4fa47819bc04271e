import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Endpoint } from '../../../../hosting/index.ts';
import { connectDatagrams, serveFlows } from '../../../links/index.ts';
import { Namespace } from '../../../machine/index.ts';
import { type ContainerTask, serviceOf } from '../../../workload/index.ts';
import {
  blockAt,
  blockSize,
  blocksMax,
  containerAddressAt,
  containersMax,
  Numbering,
  nameServerAddress,
  nameServerPort,
  serviceAddressAt,
  serviceNetwork,
  switchAddress,
} from './addresses.ts';
import { type NameScope, NameServer } from './nameServer.ts';
import { configure, type PrivateNetwork } from './privateNetwork.ts';
import { SocketProcess } from './socketProcess.ts';
import { SwitchListeners } from './switchListeners.ts';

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
  onDatagrams(flow: Duplex, endpoint: Endpoint, port: number): void;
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
  readonly #listeners = new SwitchListeners(this.#sockets);
  readonly #names = new NameServer((address) => this.#scopeOf(address));
  #hasAddresses = false;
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
    this.#hasAddresses = true;

    await configure(member.network, [
      `address add ${address} peer ${switchAddress} dev eth0`,
      'link set eth0 up',
      `route add ${blockAt(this.#blocks.of(member.task.app))} via ${switchAddress}`,
      `route add table local unicast ${nameServerAddress} via ${switchAddress} dev eth0 onlink src ${address}`,
    ]);

    this.follow(this.#endpoints);
    await this.#listeners.opened();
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

  async connectUdp(address: string, port: number): Promise<Duplex | undefined> {
    const socket = await this.#sockets.bindUdp(switchAddress, 0);

    return socket && connectDatagrams(socket, address, port);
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

  #scopeOf(address: string): NameScope | undefined {
    const member = this.#members.get(address);

    return member && { names: this.#namesFor(member, address), reachesOutside: !member.task.container.isInternal };
  }

  /** A port without a listening instance refuses connections, which scripts that wait for a service rely on. */
  #updateListeners(): void {
    const listeners = this.#listeners;
    if (!this.#hasAddresses) return;

    listeners.keepTcp(nameServerAddress, nameServerPort, (client) => this.#names.acceptTcp(client));
    listeners.keepUdp(nameServerAddress, nameServerPort, (socket) => this.#names.serveUdp(socket));

    for (const [address, { kind, instances }] of this.#endpointsByAddress) {
      for (const port of kind === 'container' ? instances.flatMap(({ ports = [] }) => ports) : [fixedPorts[kind]])
        listeners.keepTcp(address, port, (client) => this.#acceptTcp(client, address, port));

      for (const port of instances.flatMap(({ udpPorts = [] }) => udpPorts))
        listeners.keepUdp(address, port, (socket) =>
          serveFlows(socket, (flow, source) => this.#acceptUdp(flow, source, address, port)),
        );
    }

    listeners.closeOthers();
  }

  #acceptTcp(client: Socket, address: string, port: number): void {
    const way = this.#wayBetween(client.remoteAddress ?? '', address);

    if (way === undefined) client.destroy();
    else way.member.onConnection(client, way.endpoint, port);
  }

  #acceptUdp(flow: Duplex, source: string, address: string, port: number): void {
    const way = this.#wayBetween(source, address);

    if (way === undefined) flow.destroy();
    else way.member.onDatagrams(flow, way.endpoint, port);
  }

  /** CONT-3: the source address names the container, which cannot forge one. */
  #wayBetween(source: string, address: string): { member: Member; endpoint: Endpoint } | undefined {
    const member = this.#members.get(source);
    const endpoint = this.#endpointsByAddress.get(address);

    return endpoint !== undefined && member?.task.app === endpoint.app ? { member, endpoint } : undefined;
  }
}
