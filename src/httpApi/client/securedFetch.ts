import type { ClientRequest, IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { trusting } from '../../security/index.ts';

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
  readonly signal?: AbortSignal;
}

/** Like `fetch`, for a peer of a system with TLS. The login is sent only to a peer that the authority has signed. */
export async function securedFetch(url: URL, login: PeerLogin, init: PeerRequest = {}): Promise<Response> {
  const { method = 'GET', headers, body, signal } = init;
  const { hostname, port, pathname, search } = url;
  const at = { host: hostname.replace(/^\[|\]$/g, ''), port, path: pathname + search };
  const all = { authorization: authorizationOf(login), ...headers, host: url.host };
  return responseTo(request({ ...trusting(login.authority), ...at, method, headers: all, signal }).end(body));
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
      const content = isEmpty ? null : bodyOf(response);
      const names = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]);
      resolve(new Response(content, { status: response.statusCode ?? 500, headers: names }));
    });
  });
}

/** Reads only as fast as the consumer does. `Readable.toWeb` of Node 20 buffers thousands of chunks. */
function bodyOf(response: IncomingMessage): ReadableStream<Uint8Array> {
  const chunks = response[Symbol.asyncIterator]();
  return new ReadableStream({
    async pull(controller) {
      const { done, value } = await chunks.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel() {
      response.destroy();
    },
  });
}
