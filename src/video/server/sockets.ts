import { STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { type Bytes, parse, type Schema } from '../../foundation/base/index.ts';
import { missedPingsMax, pingMs } from './limits.ts';

/** Rejects an upgrade request. */
export function refuseSocket(socket: Duplex, status: number): void {
  const head = [`HTTP/1.1 ${status} ${STATUS_CODES[status]}`, 'Connection: close', 'Content-Length: 0'];
  if (status === 503) head.push('Retry-After: 2');
  socket.end(`${head.join('\r\n')}\r\n\r\n`, () => socket.destroy());
}

/** Closes an open WebSocket when its other side stops answering pings. */
export function closeWhenDead(socket: WebSocket): void {
  let missed = 0;
  const timer = setInterval(() => (++missed > missedPingsMax ? socket.terminate() : socket.ping()), pingMs);
  const onLife = (): void => void (missed = 0);
  socket.on('pong', onLife).on('message', onLife);
  // `close` follows each error.
  socket.on('error', () => socket.terminate()).once('close', () => clearInterval(timer));
}

/** Passes on each message of a WebSocket. A malformed one closes it. */
export function onMessages<T>(socket: WebSocket, schema: Schema<T>, onMessage: (message: T) => void): void {
  socket.on('message', (data, isBinary) => {
    // A small buffer is a view of a larger one, which a stored message would keep alive.
    const parsed = isBinary ? parse(schema, new Uint8Array(data as Bytes)) : undefined;
    if (parsed?.ok) onMessage(parsed.value);
    else socket.terminate();
  });
}
