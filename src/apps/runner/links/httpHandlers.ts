import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

/** Names the release that the ingress of another peer should route a request to. */
export const releaseHeader = 'x-selfman-release';

/** The request handlers of a port. */
export interface Handlers {
  readonly request: (request: IncomingMessage, response: ServerResponse) => void;
  /** Handles upgrade requests, such as websockets. */
  readonly upgrade: (request: IncomingMessage, client: Duplex, head: Buffer) => void;
}

/** Returns the lines of a response head in HTTP/1.1. */
export function headOf(status: string, headers: IncomingHttpHeaders): Buffer {
  const lines = Object.entries(headers).flatMap(([name, value]) =>
    [value ?? []].flat().map((one) => `${name}: ${one}`),
  );
  return Buffer.from([`HTTP/1.1 ${status}`, ...lines, '', ''].join('\r\n'), 'latin1');
}

/** Rejects an upgrade request with a status. */
export function refuseUpgrade(client: Duplex, status: string, headers: IncomingHttpHeaders = {}): void {
  client.end(headOf(status, { ...headers, Connection: 'close', 'Content-Length': '0' }), () => client.destroy());
}
