import type { AddressInfo, Server } from 'node:net';
import {
  failure,
  formatAddress,
  isLoopback,
  isWildcard,
  parseAddress,
  type Result,
  success,
} from '../../base/index.ts';
import type { Address } from '../index.ts';

/**
 * The address at which others reach a server. If the server listens on every address of its machine, this is the host
 * of its peer with the port of the server.
 */
export function dialled(server: Address, peer: Address): Address {
  const own = parseAddress(server);
  const known = parseAddress(peer);
  if (!own.ok || !known.ok || !isWildcard(own.value.host)) return server;
  return formatAddress({ host: known.value.host, port: own.value.port });
}

/** Lets a server listen. If port 0 was requested, the returned address contains the port that was chosen. @internal */
export function listenOn(server: Server, address: Address): Promise<Result<Address, string>> {
  const parsed = parseAddress(address);
  if (!parsed.ok) return Promise.resolve(parsed);
  const { host, port } = parsed.value;
  return new Promise((resolve) => {
    const fail = (error: NodeJS.ErrnoException): void => resolve(failure(sentenceOf(error, address)));
    server.once('error', fail);
    server.listen({ host, port, backlog: 1024 }, () => {
      server.off('error', fail);
      const bound = server.address() as AddressInfo;
      // Many machines resolve their own name to a loopback address, by /etc/hosts. Other peers would get this name,
      // resolve it in the same way, and connect to themselves.
      if (isLoopback(bound.address) && !isLoopback(host)) {
        server.close();
        const text = `${host} resolves to ${bound.address}, which others cannot reach: use the machine's IP address`;
        return resolve(failure(text));
      }
      resolve(success(formatAddress({ host, port: bound.port })));
    });
  });
}

function sentenceOf(error: NodeJS.ErrnoException, address: Address): string {
  switch (error.code) {
    case 'EADDRINUSE':
      return `${address} is in use by another program: stop that program or choose another port`;
    case 'EACCES':
      return `${address} is not permitted for this user: choose a port above 1023`;
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `${address} is not an address of this machine: use one of its own`;
    default:
      return `cannot listen on ${address}: ${error.message}`;
  }
}
