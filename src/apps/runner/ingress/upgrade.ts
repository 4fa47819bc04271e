import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import type { Socket } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { joinStreams } from '../../../foundation/network/index.ts';
import { headOf, refuseUpgrade, responseHeaderBytesMax } from '../links/index.ts';
import type { Backend, Outcome } from './backend.ts';
import { withoutConnection } from './headers.ts';

/**
 * Proxies an upgrade request, such as a websocket. If the instance accepts it, bytes are piped in both directions.
 * Otherwise the client gets the response, and the connection is closed.
 */
export async function passUpgrade(
  incoming: IncomingMessage,
  client: Duplex,
  head: Buffer,
  headers: IncomingHttpHeaders,
  backend: Pick<Backend, 'connect' | 'tracker'>,
  onStatus: (status: number) => void = () => undefined,
): Promise<Outcome> {
  const target = await backend.connect().catch(() => 'again' as const);
  if (target === 'again') return target;
  if (target === undefined) {
    refuseUpgrade(client, '404 Not Found');
    return 'done';
  }
  if (client.destroyed) {
    target.destroy();
    return 'done';
  }

  const { method = 'GET', url = '/' } = incoming;
  const all = { ...headers, upgrade: incoming.headers.upgrade, connection: 'Upgrade' };
  const options = { method, path: url, headers: all, maxHeaderSize: responseHeaderBytesMax };
  const sent = request({ ...options, createConnection: () => target as Socket }).end();
  // A TLS connection to another peer is paused after its handshake, and Node's client does not resume it.
  sent.once('socket', () => target.resume());
  const leave = (): void => void sent.destroy();
  client.once('close', leave);
  const outcome = new Promise<Outcome>((resolve) => {
    sent.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED' ? 'again' : 'broken'));
    sent.once('upgrade', (response, _socket, first) => {
      onStatus(response.statusCode!);
      client.write(headOf(statusOf(response), response.headers));
      client.write(first);
      target.write(head);

      const endStream = backend.tracker.stream(() => client.destroy());
      client.once('close', endStream);
      joinStreams(client, target);
      resolve('done');
    });
    sent.once('response', (response) => {
      onStatus(response.statusCode!);
      client.write(headOf(statusOf(response), { ...withoutConnection(response.headers), connection: 'close' }));
      pipeline(response, client, () => client.destroy());
      resolve('done');
    });
  });
  return outcome.finally(() => client.off('close', leave));
}

function statusOf({ statusCode, statusMessage }: IncomingMessage): string {
  return `${statusCode} ${statusMessage}`;
}
