import type { Socket } from 'node:net';
import { peersName } from '../../../foundation/security/index.ts';
import { dataNameOf, type Endpoint, hasRequestLimits, type Route } from '../../hosting/index.ts';
import type { LocalAddress, TcpTarget } from '../links/index.ts';
import type { AccessGuard } from './auth/accessGuard.ts';
import type { Certificates } from './certificates.ts';
import { headersMsMax } from './limits.ts';
import type { Bypass } from './port.ts';
import { hostNameOf, isLocalName, type RouteTable } from './routeTable.ts';
import { passCommand } from './tls/commandPassage.ts';
import { readServerName } from './tls/serverName.ts';

/** The two further ways to a container that gets requests: its published port, and TLS that it ends itself. */
export class ContainerRoutes {
  /** Passes a connection to an instance unread. */
  pass = (client: Socket, _target: TcpTarget): void => void client.destroy();
  /** Missing unless the peer serves commands at the ingress. */
  commands: LocalAddress | undefined;
  readonly #table: RouteTable;
  readonly #certificates: Certificates;
  readonly #access: AccessGuard;
  #withOwnTls: readonly Endpoint[] = [];
  /** The services with their own TLS whose last ready instance did not listen at that port. */
  #closed = new Set<string>();
  #byPublishedPort = new Map<number | undefined, Endpoint>();

  constructor(table: RouteTable, certificates: Certificates, access: AccessGuard) {
    this.#access = access;
    this.#table = table;
    this.#certificates = certificates;
  }

  follow(endpoints: readonly Endpoint[]): void {
    this.#withOwnTls = endpoints.filter(({ tlsPort }) => tlsPort !== undefined);
    this.#closed = new Set(this.#withOwnTls.flatMap((endpoint) => this.#nameIfClosed(endpoint) ?? []));
    this.#byPublishedPort = new Map();

    for (const endpoint of endpoints.filter(({ httpPort }) => httpPort !== undefined))
      for (const { published, target, protocol } of endpoint.publicPorts)
        if (target === endpoint.httpPort && protocol === undefined) this.#byPublishedPort.set(published, endpoint);
  }

  #nameIfClosed({ app, service, instances, tlsPort }: Endpoint): string | undefined {
    const name = dataNameOf(app, service);
    const ready = instances.find(({ state }) => state === 'ready');
    const isClosed = ready === undefined ? this.#closed.has(name) : !ready.ports?.includes(tlsPort!);

    return isClosed ? name : undefined;
  }

  /** Returns the route of a connection to a published port. */
  routeAt({ localPort }: Socket): Route | undefined {
    const endpoint = this.#byPublishedPort.get(localPort);

    return endpoint && this.#table.of(endpoint.app, endpoint.service);
  }

  /** Whether a published port is known to speak HTTP. `deploy` may have taken another protocol for it. */
  isHttpAt(client: Socket): boolean {
    const route = this.routeAt(client);
    const instances = this.#byPublishedPort.get(client.localPort)?.instances ?? [];

    return route !== undefined && (hasRequestLimits(route) || instances.some(({ speaksHttp }) => speaksHttp));
  }

  /** Returns the service that ends TLS for a host itself. Many images name such a port, and open it only if they are set up. */
  tlsServerFor(host: string, isLocal = false): Endpoint | undefined {
    const route = this.#withOwnTls.length === 0 ? undefined : this.#table.find(host, '/', () => isLocal);
    const endpoint = this.#withOwnTls.find(({ app, service }) => app === route?.app && service === route.service);
    if (endpoint === undefined || route?.extra !== undefined || route?.isPrivate) return undefined;

    const isClosed = this.#closed.has(dataNameOf(endpoint.app, endpoint.service));
    return isClosed && this.#certificates.contextFor(host) !== undefined ? undefined : endpoint;
  }

  /** For the ports of the ingress. */
  readonly bypassByName: Bypass = (client, protocol, serve) => {
    if (protocol !== 'tls' || (this.#withOwnTls.length === 0 && this.commands === undefined)) return serve();

    readServerName(client, headersMsMax, (name = '') => {
      if (name === peersName) return passCommand(client, this.commands);

      const passOrServe = (isLocal: boolean): void => {
        const endpoint = this.tlsServerFor(name, isLocal);

        if (endpoint === undefined) serve();
        else this.pass(client, { app: endpoint.app, service: endpoint.service, port: endpoint.tlsPort });
      };

      if (isLocalName(hostNameOf(name))) void this.#access.isLocalSocket(client).then(passOrServe);
      else passOrServe(false);
    });
  };

  /** For published ports. The ingress speaks only HTTP/1.1 to instances, which would break gRPC. */
  readonly bypassAtPort: Bypass = (client, _protocol, serve) => {
    const route = this.routeAt(client);
    if (route === undefined || hasRequestLimits(route)) return serve();

    this.pass(client, {
      app: route.app,
      service: route.service,
      port: this.#byPublishedPort.get(client.localPort)!.httpPort,
    });
  };
}
