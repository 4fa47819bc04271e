import { Agent, type ClientRequestArgs, request } from 'node:http';
import type { Duplex } from 'node:stream';
import type { PeerNetwork } from '../../../foundation/network/index.ts';
import { localLogin, type PeerCredential } from '../../../foundation/security/index.ts';
import {
  authorizationOf,
  httpAddressOf,
  type PeerFetch,
  responseTo,
  securedFetch,
} from '../../../management/httpApi/client/index.ts';
import { hasStreams } from '../../../management/httpApi/index.ts';
import { peerHttpIdleMs } from '../core/limits.ts';

/** Pools streams to the HTTP interfaces of peers. The host of a request is the name of its peer. */
class StreamAgent extends Agent {
  readonly #network: PeerNetwork;

  constructor(network: PeerNetwork) {
    super({ keepAlive: true, timeout: peerHttpIdleMs });
    this.#network = network;
  }

  override createConnection(
    { host }: ClientRequestArgs,
    done: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    this.#network
      .open(String(host), 'http')
      .then((stream) => done(null, stream.resume()), done as (error: Error) => void);
  }
}

/**
 * Returns the function by which a peer sends requests to the HTTP interface of any peer. They have its own login, unless
 * they have an `authorization` header. `self.http`: the address at which this machine reaches this peer.
 */
export function peerFetchOf(
  self: { readonly name: string; readonly http: string },
  network: PeerNetwork,
  credential: PeerCredential | undefined,
): PeerFetch {
  const agent = new StreamAgent(network);

  return async (peer, path, init) => {
    const login = credential && localLogin(credential.keys);
    const isSelf = peer.name === self.name;
    if (peer.http === '') throw new Error(`${peer.name} has no HTTP interface`);

    if (isSelf || !hasStreams(peer.version)) {
      const url = new URL(`http://${isSelf ? self.http : await httpAddressOf(peer, undefined, self)}${path}`);
      return login === undefined ? fetch(url, init) : securedFetch(url, login, init);
    }

    const headers = { host: 'localhost', ...(login && { authorization: authorizationOf(login) }), ...init.headers };
    const { method, body, signal } = init;
    const response = responseTo(request({ agent, host: peer.name, method, path, headers, signal }).end(body));

    // Node reports an abort only after the stream is open.
    return new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason), { once: true });
      response.then(resolve, reject);
    });
  };
}
