import type { Server } from 'node:net';
import type { UsedService } from '../hosting/index.ts';
import { listen } from './links/index.ts';

type Scheme = 'http' | 'tcp';

/** The local ports at which instances reach the other services of their application. */
export class ServicePorts {
  readonly #serverFor: (app: string, service: string, scheme: Scheme) => Server;
  readonly #ports = new Map<string, { readonly app: string; readonly server: Server; readonly url: Promise<string> }>();

  constructor(serverFor: (app: string, service: string, scheme: Scheme) => Server) {
    this.#serverFor = serverFor;
  }

  urlOf(app: string, { service, protocol }: UsedService): Promise<string> {
    const scheme = protocol ?? 'http';
    const name = `${app} ${service} ${scheme}`;
    const known = this.#ports.get(name);
    if (known !== undefined) return known.url;

    const server = this.#serverFor(app, service, scheme);
    const url = listen(server, '127.0.0.1', 0).then((address) => `${scheme}://${address}`);
    this.#ports.set(name, { app, server, url });
    return url;
  }

  /** Closes the ports of all applications but those that run something here. */
  retain(apps: ReadonlySet<string>): void {
    for (const [name, { app, server }] of this.#ports) {
      if (apps.has(app)) continue;

      this.#ports.delete(name);
      server.close();
    }
  }
}
