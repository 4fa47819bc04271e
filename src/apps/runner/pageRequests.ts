import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { Server } from 'node:net';
import { finished } from 'node:stream/promises';
import { attempt } from '../../foundation/base/index.ts';
import type { Page, PageReply } from '../hosting/index.ts';
import type { Ingress } from './ingress/index.ts';
import { pageBodyMsMax, pageMsMax, pageRedirectsMax } from './limits.ts';
import { dialLocalPort, LocalPort, releaseHeader } from './links/index.ts';

/** The request to read a page as a visitor without cookies would. `domain`: missing if its service has none. */
export interface PageJob {
  readonly kind: 'page';
  readonly id: string;
  readonly app: string;
  readonly page: Page;
  readonly domain: string | undefined;
}

/** The request for the URLs that the ingress of this peer has seen a service serve. */
export interface ServedUrlsJob {
  readonly kind: 'servedUrls';
  readonly id: string;
  readonly app: string;
  readonly service: string;
}

/** Reads pages through the ingress, also while an application is closed to clients. */
export class PageRequests {
  readonly #ingress: Ingress;
  readonly #port = new LocalPort<null>((socket) => {
    this.#server ??= this.#ingress.openForPeer();
    this.#server.emit('connection', socket);
    socket.resume();
  });
  #server: Server | undefined;

  constructor(ingress: Ingress) {
    this.#ingress = ingress;
  }

  servedUrls({ app, service }: ServedUrlsJob): readonly string[] {
    return this.#ingress.releases.servedUrlsOf(app, service);
  }

  /** It follows redirects within the host. */
  async read(job: PageJob, left: AbortSignal): Promise<PageReply> {
    const signal = AbortSignal.any([left, AbortSignal.timeout(pageMsMax)]);
    const origin = job.domain === undefined ? `http://${job.app}.localhost` : `https://${job.domain}`;
    let { url } = job.page;

    for (let redirects = 0; ; redirects++) {
      const response = await this.#get(job, new URL(origin), url, signal).catch(() => undefined);
      if (response === undefined) return { url };

      const { statusCode: status = 0, headers } = response;
      const isRedirect = status >= 300 && status < 400 && headers.location !== undefined;
      const next = isRedirect ? attempt(() => new URL(headers.location!, origin + url)) : undefined;
      if (next?.hostname !== new URL(origin).hostname || redirects === pageRedirectsMax)
        return { url, status, type: headers['content-type']?.split(';')[0] };

      url = next.pathname + next.search;
    }
  }

  /** Rejects if the response is missing or breaks off. A download or a stream is read only for a moment. */
  async #get({ app, page }: PageJob, origin: URL, path: string, signal: AbortSignal): Promise<IncomingMessage> {
    const address = await this.#port.open();
    const headers = {
      [releaseHeader]: `${app} ${page.service}`,
      host: origin.host,
      accept: 'text/html,application/json;q=0.9,*/*;q=0.8',
      'user-agent': 'Selfman',
      'x-forwarded-for': '127.0.0.1',
      'x-forwarded-host': origin.host,
      'x-forwarded-proto': origin.protocol.slice(0, -1),
    };

    const sent = request({ path, headers, signal, createConnection: () => dialLocalPort(address, null) }).end();
    sent.on('error', () => undefined);

    try {
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      const enough = AbortSignal.timeout(pageBodyMsMax);
      await finished(response.resume(), { signal: enough }).catch((error) => enough.aborted || Promise.reject(error));

      return response;
    } finally {
      sent.destroy();
    }
  }
}
