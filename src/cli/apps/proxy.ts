import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import type { TunnelReport } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { candidates, fetchText, lastAnswering, type PeerFlags, unreachable } from '../connection/httpClient.ts';
import { fetchPeer } from '../connection/peerLogin.ts';
import { noteFailure } from '../connection/silence.ts';
import { Exit } from '../core/exit.ts';
import { portMax, proxyConnectionsMax, proxyConnectMsMax } from '../core/limits.ts';
import { parseServiceName } from './serviceName.ts';

interface Ports {
  /** Missing: a free one. */
  readonly local: number | undefined;
  /** Missing: the usual one of the service. */
  readonly remote: number | undefined;
}

const loopback = '127.0.0.1';

/** Serves a port of a service on this machine, until the process is interrupted. `name`: `APP.SERVICE`. */
export async function proxy(name: string, portText: string | undefined, flags: PeerFlags): Promise<void> {
  const { app, service } = parseServiceName(name);
  const { local, remote } = parsePorts(portText);
  const query = new URLSearchParams({ service, ...(remote !== undefined && { port: String(remote) }) });

  const response = await fetchText(`/apps/${app}/proxy?${query}`, flags, 'POST', undefined, deployKeyIn(flags.data));
  const report = (await response.json()) as TunnelReport;
  const tunnel = new Tunnel(`/apps/${app}/connect?${query}`, flags);

  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => void tunnel.pass(client));
  server.maxConnections = proxyConnectionsMax;
  const port = await listen(server, local);

  console.error(`${name}${report.port ? `:${report.port}` : ''} is at this address until you press Ctrl-C:`);
  console.log(urlOf(report, port));
  await tunnel.refused.finally(() => server.close());
}

/** Reads `[LOCAL:][REMOTE]`. */
export function parsePorts(text = ''): Ports {
  const found = /^(?:(\d+):)?(\d+)?$/.exec(text);
  const [local, remote] = [found?.[1], found?.[2]].map((digits) => (digits === undefined ? undefined : Number(digits)));
  if (found === null || [local, remote].some((port) => port !== undefined && (port < 1 || port > portMax)))
    throw new Exit(2, `Invalid ports: ${text}. Use REMOTE, LOCAL:REMOTE or LOCAL:, such as 15432:5432.`);

  return { local, remote };
}

export function urlOf({ scheme, user, password, database }: TunnelReport, port: number): string {
  const login = [user, password].flatMap((part) => (part === undefined ? [] : encodeURIComponent(part))).join(':');
  const path = database === undefined ? '' : `/${encodeURIComponent(database)}`;

  return `${scheme}://${login && `${login}@`}${loopback}:${port}${path}`;
}

async function listen(server: Server, port = 0): Promise<number> {
  await once(server.listen(port, loopback), 'listening').catch(({ code, message }: NodeJS.ErrnoException) => {
    throw new Exit(
      1,
      `Port ${port} of this machine cannot be used: ${code === 'EADDRINUSE' ? 'it is in use' : message}.`,
    );
  });

  return (server.address() as AddressInfo).port;
}

/** Passes each connection to the peer that has answered last, or else to another one. */
class Tunnel {
  readonly #path: string;
  readonly #flags: PeerFlags;
  #preferred = lastAnswering();
  #onRefused = (_exit: Exit): void => undefined;
  /** Rejects when the login is no longer valid. */
  readonly refused = new Promise<never>((_resolve, reject) => {
    this.#onRefused = reject;
  });

  constructor(path: string, flags: PeerFlags) {
    this.#path = path;
    this.#flags = flags;
  }

  async pass(client: Socket): Promise<void> {
    client.on('error', () => client.destroy());

    const { http, data } = this.#flags;
    const urls = candidates(http, data).sort((a, b) => Number(b === this.#preferred) - Number(a === this.#preferred));
    let refusal: string | undefined;

    for (const url of urls) {
      const response = await this.#request(url, client);
      if (response?.ok) {
        this.#preferred = url;
        // A break shows at the client, as it would without the proxy.
        await pipeline(response.body!, client).catch(() => undefined);
        return client.destroySoon();
      }

      refusal = response === undefined ? refusal : await refusalIn(response).catch(() => refusal);
      if (response?.status === 401 || response?.status === 403) break;
    }

    client.destroy();
    console.error(refusal ?? unreachable(urls, data));
  }

  async #request(url: string, input: Socket): Promise<Response | undefined> {
    const late = new AbortController();
    const timeout = setTimeout(() => late.abort(), proxyConnectMsMax);
    const request = { method: 'POST', headers: deployKeyIn(this.#flags.data), input, signal: late.signal };

    try {
      const response = await fetchPeer(url + this.#path, request);
      if (response.status === 401) this.#onRefused(new Exit(1, ''));
      return response;
    } catch (error) {
      noteFailure(url, error);
      return undefined;
    } finally {
      clearTimeout(timeout);
    }
  }
}
