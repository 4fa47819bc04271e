import { createServer, type Server } from 'node:net';
import type { Endpoint } from '../../../hosting/index.ts';
import { publicPortRetryMs, tcpConnectionsMax } from '../limits.ts';
import { listen, tcpOptions } from '../listening.ts';
import type { TcpRouter, TcpTarget } from './tcpRouter.ts';

/** The ports of this machine that lead to TCP services: the public ones, and those on loopback for processes. */
export class TcpPorts {
  readonly #router: TcpRouter;
  readonly #hosts: readonly string[];
  readonly #onChange: () => void;
  readonly #servers = new Map<number, readonly Server[]>();
  readonly #blocked = new Set<number>();
  #targets = new Map<number, TcpTarget>();

  /** `hosts`: those of the ingress. */
  constructor(router: TcpRouter, hosts: readonly string[], onChange: () => void) {
    this.#router = router;
    this.#hosts = [...new Set(hosts)];
    this.#onChange = onChange;
    setInterval(() => this.#openMissing(), publicPortRetryMs).unref();
  }

  /** The public ports that could not be opened. They are tried again. */
  get blocked(): readonly number[] {
    return [...this.#blocked].filter((port) => this.#targets.has(port));
  }

  follow(endpoints: readonly Endpoint[]): void {
    this.#targets = new Map(
      endpoints.flatMap(({ app, service, publicPorts }) =>
        publicPorts.map(({ published, target }) => [published, { app, service, port: target }] as const),
      ),
    );

    for (const port of this.#servers.keys()) if (!this.#targets.has(port)) this.#close(port);
    this.#openMissing();
  }

  /** Returns a server that passes its connections to the current target. */
  serverFor(targetOf: () => TcpTarget | undefined): Server {
    const server = createServer(tcpOptions, (client) => {
      const target = targetOf();
      if (target === undefined) client.destroy();
      else this.#router.pass(client, target);
    });
    server.maxConnections = tcpConnectionsMax;

    return server;
  }

  #openMissing(): void {
    for (const port of this.#targets.keys()) if (!this.#servers.has(port)) void this.#open(port);
  }

  async #open(port: number): Promise<void> {
    const servers = this.#hosts.map(() => this.serverFor(() => this.#targets.get(port)));
    this.#servers.set(port, servers);

    const results = await Promise.allSettled(servers.map((server, i) => listen(server, this.#hosts[i]!, port)));
    const isBlocked = results.some(({ status }) => status === 'rejected');
    if (isBlocked) this.#close(port);
    if (isBlocked === this.#blocked.has(port)) return;

    if (isBlocked) this.#blocked.add(port);
    else this.#blocked.delete(port);
    this.#onChange();
  }

  #close(port: number): void {
    for (const server of this.#servers.get(port) ?? []) server.close();
    this.#servers.delete(port);
  }
}
