import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type Endpoint, type EndpointInstance, isApartFrom } from '../../../../hosting/index.ts';
import { connectDatagrams, serveFlows, type TcpTarget } from '../../../links/index.ts';
import { Namespace } from '../../../machine/index.ts';
import { type ContainerTask, serviceOf } from '../../../workload/index.ts';
import { closedSocketsMax } from '../limits.ts';
import {
  instanceRange,
  nameServerAddress,
  nameServerPort,
  networkOf,
  serviceRange,
  switchAddress,
} from './addresses.ts';
import { AddressTable, callerOf, type Destination } from './addressTable.ts';
import { directRoutesOf, type OpenPorts } from './directRoutes.ts';
import { type NameScope, NameServer } from './nameServer.ts';
import { configure, type PrivateNetwork, withoutForwarding } from './privateNetwork.ts';
import { SocketProcess } from './socketProcess.ts';
import { SwitchListeners } from './switchListeners.ts';
import { type RoutedContainer, switchRulesOf } from './switchRules.ts';
import { SwitchTable } from './switchTable.ts';

/** The ports at which containers find the services that are no containers. */
export const fixedPorts = { http: 80, tcp: 7000, redis: 6379, postgres: 5432 } as const;

/** A container on the switch. */
export interface Member {
  readonly task: ContainerTask;
  readonly network: PrivateNetwork;
  /** Undefined once it takes no new connections. */
  readonly openPorts: OpenPorts | undefined;
  /** Gets the addresses of the services of its application by their host names, now and after each change. */
  onNames(addresses: ReadonlyMap<string, string>, own: string): void;
  /** Takes a connection that it has made to one of them, unless the kernel carries that. */
  onConnection(socket: Socket, kind: Endpoint['kind'], target: TcpTarget): void;
  onDatagrams(flow: Duplex, target: TcpTarget): void;
}

const networks = [instanceRange, serviceRange].map(networkOf);
const switchSettings = {
  ...withoutForwarding,
  // A connection with a chosen source needs a port of its own, also for a minute after its end.
  'ipv4/tcp_max_tw_buckets': String(closedSocketsMax),
};

/**
 * A network namespace with a link to each container of this peer, between which the kernel routes. It has all other
 * addresses itself, and listens there wherever an instance does. The runner passes those connections on.
 */
export class ServiceSwitch {
  readonly #namespace = new Namespace('net');
  readonly #sockets = new SocketProcess(this.#namespace);
  readonly #members = new Map<string, Member>();
  readonly #addresses = new AddressTable();
  readonly #listeners = new SwitchListeners(this.#sockets);
  readonly #names = new NameServer((address) => this.#scopeOf(address));
  readonly #table: SwitchTable;
  #links = 0;
  #opening: Promise<void> | undefined;
  #hasAddresses = false;
  #endpoints: readonly Endpoint[] = [];

  /** `onFault` gets a line for the log of the peer. */
  constructor(onFault: (text: string) => void) {
    this.#table = new SwitchTable(this.#namespace, onFault);
  }

  follow(endpoints: readonly Endpoint[]): void {
    this.#endpoints = endpoints;
    this.#addresses.follow(
      endpoints,
      [...this.#members.values()].map(({ task }) => task),
    );

    for (const [address, member] of this.#members) member.onNames(this.#namesFor(member, address), address);
    if (!this.#hasAddresses) return;

    this.#updateListeners();
    this.#table.follow(switchRulesOf(this.#routedContainers()));
  }

  /** Resolves when the kernel follows the present `openPorts` of all members. */
  async update(): Promise<void> {
    this.follow(this.#endpoints);
    await this.#table.settled;
  }

  /** Resolves when the container can reach the services that listen. The link ends with its network. */
  async add(member: Member): Promise<void> {
    const address = this.#addresses.addressOfInstance(member.task.app, member.task.id);
    const link = `c${++this.#links}`;
    this.#members.set(address, member);

    this.#opening ??= this.#open();
    await this.#opening;

    const commands = [
      `link add ${link} type veth peer name eth0 netns ${member.network.path}`,
      `address add ${switchAddress} dev ${link}`,
      `link set ${link} up`,
      `route replace table local unicast ${address} dev ${link} src ${switchAddress}`,
    ];
    await configure(this.#namespace, commands, {});

    await member.network.useOnly(address, [
      `address add ${address} peer ${switchAddress} dev eth0`,
      'link set eth0 up',
      ...networks.map((network) => `route add ${network} via ${switchAddress}`),
      `route add table local unicast ${nameServerAddress} via ${switchAddress} dev eth0 onlink src ${address}`,
    ]);

    await this.update();
    await this.#listeners.opened();
  }

  remove(member: Member): void {
    for (const [address, other] of this.#members) if (other === member) this.#members.delete(address);
    this.follow(this.#endpoints);
  }

  /** Returns undefined if the container refuses the connection. `caller`: see `callerOf`. */
  connect(address: string, port: number, caller?: string): Promise<Socket | undefined> {
    return this.#sockets.connect(address, port, this.#sourceFor(address, caller));
  }

  async connectUdp(address: string, port: number, caller?: string): Promise<Duplex | undefined> {
    const socket = await this.#sockets.bindUdp(this.#sourceFor(address, caller) ?? switchAddress, 0);

    return socket && connectDatagrams(socket, address, port);
  }

  /** After a failure the next container tries again. */
  async #open(): Promise<void> {
    const routes = networks.map((network) => `route replace local ${network} dev lo`);

    try {
      await configure(this.#namespace, ['link set lo up', ...routes], switchSettings);
      this.#hasAddresses = true;
    } finally {
      if (!this.#hasAddresses) this.#opening = undefined;
    }
  }

  #sourceFor(address: string, caller: string | undefined): string | undefined {
    const member = this.#members.get(address);

    const source = member && this.#addresses.addressOfCaller(member.task.app, caller);

    // The switch cannot send from the address of a container that it has a link to.
    return source === undefined || this.#members.has(source) ? undefined : source;
  }

  #namesFor({ task }: Member, own: string): ReadonlyMap<string, string> {
    return this.#addresses.serviceNamesFor(task, serviceOf(task), own);
  }

  #scopeOf(address: string): NameScope | undefined {
    const member = this.#members.get(address);
    if (member === undefined) return undefined;

    const { container } = member.task;
    const names = new Map([...this.#addresses.instanceNamesFor(member.task), ...this.#namesFor(member, address)]);
    return { names, reachesOutside: !container.isInternal, servers: container.nameServers ?? [] };
  }

  #routedContainers(): readonly RoutedContainer[] {
    const open = new Map([...this.#members].map(([address, { openPorts }]) => [address, openPorts]));
    const apps = new Map<string, Map<string, string | undefined>>();
    const servicesIn = (app: string) => apps.get(app) ?? apps.set(app, new Map()).get(app)!;

    for (const [address, { endpoint }] of this.#addresses.destinations)
      servicesIn(endpoint.app).set(address, endpoint.service);
    for (const [address, { task }] of this.#members) servicesIn(task.app).set(address, serviceOf(task));

    return [...this.#members].map(([address, { task }]) => ({
      address,
      source: this.#addresses.addressOfCaller(task.app, callerOf(task)) ?? address,
      reachable: [...servicesIn(task.app)].flatMap(([one, service]) =>
        isApartFrom(task.container, service) ? [] : one,
      ),
      routes: directRoutesOf({ ...task, service: serviceOf(task) }, this.#addresses, open),
    }));
  }

  /** A port without a listening instance refuses connections, which scripts that wait for a service rely on. */
  #updateListeners(): void {
    const listeners = this.#listeners;

    listeners.keepTcp(nameServerAddress, nameServerPort, (client) => this.#names.acceptTcp(client));
    listeners.keepUdp(nameServerAddress, nameServerPort, (socket) => this.#names.serveUdp(socket));

    for (const [address, destination] of this.#addresses.destinations) {
      const { kind } = destination.endpoint;
      const instances = instancesBehind(destination);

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
    else way.member.onConnection(client, way.kind, { ...way.target, port });
  }

  #acceptUdp(flow: Duplex, source: string, address: string, port: number): void {
    const way = this.#wayBetween(source, address);

    if (way === undefined) flow.destroy();
    else way.member.onDatagrams(flow, { ...way.target, port, protocol: 'udp' });
  }

  /** CONT-3: the source address names the container, which cannot forge one. */
  #wayBetween(source: string, address: string): Way | undefined {
    const member = this.#members.get(source);
    const { endpoint, instance } = this.#addresses.destinations.get(address) ?? {};
    if (endpoint === undefined || member?.task.app !== endpoint.app) return undefined;
    if (isApartFrom(member.task.container, endpoint.service)) return undefined;

    const { app, service, kind } = endpoint;
    const { task } = member;
    const choice = { release: task.release, instance: instance?.id, prefersOtherPeers: this.#table.isForwarding };
    return { member, kind, target: { app, service, caller: callerOf(task), ...choice } };
  }
}

interface Way {
  readonly member: Member;
  readonly kind: Endpoint['kind'];
  readonly target: TcpTarget;
}

/** A container on this peer has its address itself. */
function instancesBehind({ endpoint, instance }: Destination): readonly EndpointInstance[] {
  if (instance === undefined) return endpoint.instances;

  return instance.runner === undefined ? [] : [instance];
}
