import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, isIPv6, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type Endpoint, nameOfPort, type PublicPort } from '../../hosting/index.ts';
import type { PublicSocket } from '../machine/index.ts';
import { publicPortRetryMs, tcpConnectionsMax } from './limits.ts';
import { listen, tcpOptions } from './listening.ts';
import type { TcpRouter } from './tcp/tcpRouter.ts';
import { replyAddressesOf } from './udp/replyAddresses.ts';
import { serveFlows } from './udp/udpFlows.ts';

interface Listener {
  readonly opened: Promise<unknown>;
  /** Undefined until it is open. */
  socket?: PublicSocket;
  close(): void;
}

/** The ports of this machine that services have published. All maps are by `nameOfPort`. */
export class PublicPorts {
  /** Gets each TCP client first. Returns whether it has taken it. */
  intercept = (_client: Socket): boolean => false;
  readonly #router: TcpRouter;
  readonly #hosts: readonly string[];
  readonly #onChange: () => void;
  readonly #listeners = new Map<string, readonly Listener[]>();
  readonly #blocked = new Set<string>();
  #udpHosts: readonly string[] = [];
  #wanted = new Map<string, { readonly endpoint: Endpoint; readonly port: PublicPort }>();

  /** `hosts`: the hosts of the ingress. */
  constructor(router: TcpRouter, hosts: readonly string[], onChange: () => void) {
    this.#router = router;
    this.#hosts = [...new Set(hosts)];
    this.#onChange = onChange;
    setInterval(() => this.#openMissing(), publicPortRetryMs).unref();
  }

  /** The ports that could not be opened. They are tried again. */
  get blocked(): readonly number[] {
    return [...this.#blocked].flatMap((name) => this.#wanted.get(name)?.port.published ?? []);
  }

  get sockets(): readonly PublicSocket[] {
    return [...this.#listeners.values()].flat().flatMap(({ socket }) => socket ?? []);
  }

  follow(endpoints: readonly Endpoint[]): void {
    const all = endpoints.flatMap((endpoint) => endpoint.publicPorts.map((port) => ({ endpoint, port })));
    this.#wanted = new Map(all.map((one) => [nameOfPort(one.port), one]));

    for (const name of this.#listeners.keys()) if (!this.#wanted.has(name)) this.#close(name);
    this.#openMissing();
  }

  #openMissing(): void {
    this.#followAddresses();

    for (const [name, { port }] of this.#wanted) if (!this.#listeners.has(name)) void this.#open(name, port);
  }

  /** A machine may get or lose an address at any time. */
  #followAddresses(): void {
    const names = [...this.#wanted].flatMap(([name, { port }]) => (port.protocol === 'udp' ? name : []));
    if (names.length === 0) return;

    const hosts = [...new Set(this.#hosts.flatMap(replyAddressesOf))];
    if (hosts.join() === this.#udpHosts.join()) return;

    this.#udpHosts = hosts;
    for (const name of names) this.#close(name);
  }

  async #open(name: string, { published, protocol }: PublicPort): Promise<void> {
    const accept = (client: Socket) => this.intercept(client) || this.#pass(client, name);
    const listeners =
      protocol === 'udp'
        ? this.#udpHosts.map((host) => listenForUdp(host, published, (flow) => this.#pass(flow, name)))
        : this.#hosts.map((host) => listenForTcp(host, published, accept));
    this.#listeners.set(name, listeners);

    const results = await Promise.allSettled(listeners.map(({ opened }) => opened));
    const isBlocked = results.some(({ status }) => status === 'rejected');
    if (isBlocked) this.#close(name);
    if (isBlocked === this.#blocked.has(name)) return;

    if (isBlocked) this.#blocked.add(name);
    else this.#blocked.delete(name);
    this.#onChange();
  }

  #pass(client: Duplex, name: string): void {
    const { endpoint, port } = this.#wanted.get(name)!;

    this.#router.passFromOutside(client, {
      app: endpoint.app,
      service: endpoint.service,
      port: port.target,
      protocol: port.protocol,
      isDeclared: true,
    });
  }

  #close(name: string): void {
    for (const listener of this.#listeners.get(name) ?? []) listener.close();
    this.#listeners.delete(name);
  }
}

function listenForTcp(host: string, port: number, accept: (client: Socket) => void): Listener {
  const server = createServer(tcpOptions, accept);
  server.maxConnections = tcpConnectionsMax;

  const listener: Listener = { opened: listen(server, host, port), close: () => server.close() };
  server.once('listening', () => {
    listener.socket = { protocol: 'tcp', address: (server.address() as AddressInfo).address, port };
  });
  return listener;
}

function listenForUdp(host: string, port: number, accept: (flow: Duplex) => void): Listener {
  const socket = serveFlows(createSocket(isIPv6(host) ? 'udp6' : 'udp4'), accept).bind(port, host);

  const listener: Listener = { opened: once(socket, 'listening'), close: () => socket.close() };
  socket.once('listening', () => {
    listener.socket = { protocol: 'udp', address: socket.address().address, port };
  });
  return listener;
}
