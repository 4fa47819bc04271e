import type { Socket } from 'node:net';
import { splitAddress } from '../../foundation/base/index.ts';
import type { UsedService } from '../hosting/index.ts';
import { type AppClients, type LocalAddress, LocalPort, splice, type TcpRouter } from './links/index.ts';
import { connectTo } from './machine/index.ts';

/** The service to which an operator connects. */
export interface TunnelTarget {
  readonly app: string;
  readonly used: UsedService;
  /** Only for a container. */
  readonly port?: number | undefined;
}

/** The request for the way to a service. */
export interface TunnelJob {
  readonly kind: 'tunnel';
  readonly id: string;
  readonly target: TunnelTarget;
}

export interface TunnelEntry {
  /** Its connections have the target as their note. */
  readonly address: LocalAddress;
  /** The address that a process of the application would get; missing for a container. */
  readonly url?: string | undefined;
}

export interface TunnelsHost {
  readonly router: TcpRouter;
  readonly clients: AppClients;
  /** Passes a client to a database that checks its own passwords. */
  admit(app: string, service: string, client: Socket): void;
  urlOf(app: string, used: UsedService): Promise<string>;
}

/** Passes the connections of operators, which the peer has accepted, to services on any peer. */
export class Tunnels {
  readonly #host: TunnelsHost;
  readonly #port = new LocalPort<TunnelTarget>((client, target) => this.#pass(client, target));

  constructor(host: TunnelsHost) {
    this.#host = host;
  }

  async entryTo({ app, used, port }: TunnelTarget): Promise<TunnelEntry> {
    const url = port === undefined ? await this.#host.urlOf(app, used) : undefined;
    return { address: await this.#port.open(), url };
  }

  #pass(client: Socket, { app, used, port }: TunnelTarget): void {
    const { service, hasOwnLogins } = used;

    if (port !== undefined) return this.#host.router.passFromOutside(client, { app, service, port });

    if (!client.destroyed) this.#host.clients.add(app, client);
    if (hasOwnLogins) this.#host.admit(app, service, client);
    else void splice(client, this.#connect(app, used));
  }

  async #connect(app: string, used: UsedService): Promise<Socket | undefined> {
    const { host, port } = splitAddress(new URL(await this.#host.urlOf(app, used)).host);
    return connectTo(host, port);
  }
}
