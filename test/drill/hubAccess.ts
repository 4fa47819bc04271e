import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type ClientRequest, request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Machine } from '../fixtures/testBed/machine.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';
import { requestMsMax } from './limits.ts';
import type { Outside } from './outside.ts';

const ingressPort = 80;
const adminPort = 8401;
const outsidePort = 9000;

/** HTTP between this process and the machines, through a relay in the hub. Connections are kept alive. */
export class HubAccess {
  readonly #bed: TestBed;
  #login: RequestOptions = {};

  constructor(bed: TestBed) {
    this.#bed = bed;
  }

  /** The host and port at which machines reach `Outside`. */
  get outsideAddress(): string {
    return `${this.#bed.network.hubAddress}:${outsidePort}`;
  }

  async open(outside: Outside): Promise<void> {
    const { clients, machines, network, first } = this.#bed;

    const path = this.#socketOf(network.hubAddress, outsidePort);
    outside.listen(path);

    const inward = machines.flatMap(({ address: host }) =>
      [ingressPort, adminPort].map((port) => ({ from: { path: this.#socketOf(host, port) }, to: { host, port } })),
    );
    const outward = { from: { host: network.hubAddress, port: outsidePort }, to: { path } };
    writeFileSync(join(clients.home, 'routes.json'), JSON.stringify([...inward, outward]));

    const relay = clients.spawn(`node '${join(import.meta.dirname, 'relay.mjs')}' routes.json`);
    relay.stderr.pipe(process.stderr);
    await once(relay.stdout, 'readable');

    const user = await first.selfman('user add drill --role read');
    this.#login = { auth: /rediss:\/\/(\S+)@/.exec(user)![1], ca: await first.selfman('ca') };
  }

  /** Adds the CA certificate of a new key. A peer that was away may still use an old one. */
  trust(ca: string): void {
    this.#login = { ...this.#login, ca: `${this.#login.ca}${ca}` };
  }

  /** Sends a request to the application, as a POST if it has a body. Returns the JSON of a 200, or throws. */
  requestApp<T>(machine: Machine, path: string, body?: string, app = 'shop'): Promise<T> {
    const method = body === undefined ? 'GET' : 'POST';
    const options = { ...this.#optionsFor(machine, ingressPort, path), method, headers: { host: `${app}.localhost` } };

    return jsonOf(httpRequest(options).end(body));
  }

  requestPeer<T>(machine: Machine, path: string): Promise<T> {
    return jsonOf(httpsRequest({ ...this.#optionsFor(machine, adminPort, path), ...this.#login }).end());
  }

  #optionsFor({ address: host }: Machine, port: number, path: string): RequestOptions {
    return { socketPath: this.#socketOf(host, port), host, port, path };
  }

  #socketOf(host: string, port: number): string {
    return join(this.#bed.clients.home, `${host}-${port}`);
  }
}

async function jsonOf<T>(request: ClientRequest): Promise<T> {
  const timer = setTimeout(() => request.destroy(new Error('no response')), requestMsMax);
  request.on('close', () => clearTimeout(timer));

  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request.on('response', resolve).on('error', reject);
  });

  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${body.slice(0, 160)}`);

  return JSON.parse(body);
}
