import { request } from 'node:https';
import { Readable } from 'node:stream';
import { trusting } from '../../security/index.ts';

/** The credentials of a client of a system with TLS, and the authority by which it verifies the peers. */
export interface PeerLogin {
  readonly user: string;
  readonly password: string;
  /** The certificate of the system's authority, as PEM. */
  readonly authority: string;
}

export interface PeerRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  readonly signal?: AbortSignal;
}

/** Like `fetch`, for a peer of a system with TLS. The login is sent only to a peer that the authority has signed. */
export function securedFetch(url: URL, login: PeerLogin, init: PeerRequest = {}): Promise<Response> {
  const { method = 'GET', headers, body, signal } = init;
  const authorization = `Basic ${Buffer.from(`${login.user}:${login.password}`).toString('base64')}`;
  const trust = trusting(login.authority);
  return new Promise((resolve, reject) => {
    const { hostname, port, pathname, search } = url;
    const at = { host: hostname.replace(/^\[|\]$/g, ''), port, path: pathname + search };
    const own = { host: url.host, authorization };
    const sent = request({ ...trust, ...at, method, headers: { ...headers, ...own }, signal }, (response) => {
      const isEmpty = response.statusCode === 204 || response.statusCode === 304;
      const content = isEmpty ? null : (Readable.toWeb(response) as ReadableStream<Uint8Array>);
      const names = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]);
      resolve(new Response(content, { status: response.statusCode ?? 500, headers: names }));
    });
    sent.on('error', reject);
    sent.end(body);
  });
}
