import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

interface Received {
  readonly service: string;
  readonly headers: IncomingHttpHeaders;
  readonly url: string;
  readonly body: string;
}

const jsonIn = ({ headers, body }: Received) =>
  headers['content-type'] === 'application/json' ? JSON.parse(body) : {};

/** Whether each service accepts a request, by its documentation. */
const rules: Record<string, (request: Received) => boolean> = {
  webhook: (request) => !jsonIn(request).id.includes('refused'),
  slack: (request) => jsonIn(request).text?.length <= 4_000,
  discord: (request) => jsonIn(request).content?.length <= 2_000,
  ntfy: ({ body, headers }) =>
    Buffer.byteLength(body) <= 4_096 && /^([1-5]|min|low|default|high|max|urgent)$/.test(String(headers['priority'])),
  heartbeat: () => true,
};

/** A local server with one path for each service that takes alerts. */
export class AlertReceivers {
  /** The accepted requests. */
  readonly received: Received[] = [];
  /** While it is set, each request gets this response. */
  outage: { status: number; headers?: Record<string, string> } | undefined;

  readonly #server = createServer(async (request, response) => {
    const { url = '', headers } = request;
    const received = { service: url.split('/')[1]!, url, headers, body: await text(request) };

    if (this.outage !== undefined) return response.writeHead(this.outage.status, this.outage.headers).end();
    if (!rules[received.service]?.(received)) return response.writeHead(400).end(`${url}:\ninvalid`);

    this.received.push(received);
    return response.end('ok');
  });

  static async start(): Promise<AlertReceivers> {
    const receivers = new AlertReceivers();
    await once(receivers.#server.listen(0, '127.0.0.1'), 'listening');
    return receivers;
  }

  urlOf(service: string): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/${service}/secret`;
  }

  bodiesAt(service: string): string[] {
    return this.received.filter((one) => one.service === service).map(({ body }) => body);
  }

  /** The calls of the plain webhook, such as `firing backup`. */
  get changes(): string[] {
    return this.bodiesAt('webhook')
      .map((body) => JSON.parse(body))
      .map(({ status, id }) => `${status} ${id}`);
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }
}
