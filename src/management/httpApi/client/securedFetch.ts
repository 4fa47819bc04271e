import { type ClientRequest, request as plainRequest } from 'node:http';
import { request } from 'node:https';
import { Readable } from 'node:stream';
import { trusting } from '../../../foundation/security/index.ts';

/** The credentials of a client of a system with TLS, and the authority by which it verifies the peers. */
export interface PeerLogin {
  readonly user: string;
  readonly password: string;
  /** `user` is the name of a token. */
  readonly isToken?: true;
  /** The certificate of the system's authority, as PEM. */
  readonly authority: string;
}

export interface PeerRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Instead of `body`: it is sent from the start of a successful response on, until it ends. */
  readonly input?: Readable;
  readonly signal?: AbortSignal;
}

const inputProbeMs = 10_000;

/** Like `fetch`, for a peer of a system with TLS. The login is sent only to a peer that the authority has signed. */
export async function securedFetch(url: URL, login: PeerLogin, init: PeerRequest = {}): Promise<Response> {
  const { method = 'GET', headers, signal } = init;
  const { hostname, port, pathname, search } = url;
  const at = { host: hostname.replace(/^\[|\]$/g, ''), port, path: pathname + search };
  const all = { authorization: authorizationOf(login), ...headers, host: url.host };
  return send(request({ ...trusting(login.authority), ...at, method, headers: all, signal }), init);
}

/** Like `fetch`, which cannot send `input`. */
export function plainFetch(url: URL, init: PeerRequest): Promise<Response> {
  const { method, headers, input, signal } = init;
  if (input === undefined) return fetch(url, init as RequestInit);

  return send((url.protocol === 'https:' ? request : plainRequest)(url, { method, headers, signal }), init);
}

function send(sent: ClientRequest, { body, input }: PeerRequest): Promise<Response> {
  if (input === undefined) return responseTo(sent.end(body));

  // Nothing else would notice a peer whose machine has died.
  sent.setSocketKeepAlive(true, inputProbeMs);
  sent.flushHeaders();
  sent.once('response', ({ statusCode }) => {
    if (statusCode !== 200) sent.end();
    else if (input.destroyed) sent.destroy();
    else input.once('close', () => sent.destroy()).pipe(sent);
  });

  return responseTo(sent);
}

export function authorizationOf({ user, password, isToken }: PeerLogin): string {
  if (isToken) return `Token ${user}:${password}`;

  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
}

/** Returns the response to a request of Node as `fetch` would. */
export function responseTo(sent: ClientRequest): Promise<Response> {
  return new Promise((resolve, reject) => {
    sent.on('error', reject);
    sent.once('response', (response) => {
      const isEmpty = response.statusCode === 204 || response.statusCode === 304;
      // Otherwise its connection would never be free for the next request.
      if (isEmpty) response.resume();

      const content = isEmpty ? null : Readable.toWeb(response);
      const names = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]);
      resolve(new Response(content, { status: response.statusCode ?? 500, headers: names }));
    });
  });
}
