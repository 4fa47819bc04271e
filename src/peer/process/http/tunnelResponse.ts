import type { Socket } from 'node:net';
import type { HttpBindings } from '@hono/node-server';
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import type { Context } from 'hono';
import { countPassedBytes } from '../../../foundation/network/index.ts';
import { liftBodyTimeLimit } from './bodyTimeout.ts';

/** Passes the body of a request to a socket, and its bytes into the response, for as long as both are open. */
export function tunnelResponse({ env }: Context, target: Socket): Response {
  const { incoming, outgoing } = env as HttpBindings;
  liftBodyTimeLimit(incoming);

  // A break must not look like a regular end.
  target.on('error', () => outgoing.destroy());
  target.once('close', () => target.readableEnded || outgoing.destroy());
  outgoing.once('close', () => target.destroy());
  if (outgoing.destroyed) target.destroy();

  outgoing.writeHead(200, { 'content-type': 'application/octet-stream', connection: 'close' }).flushHeaders();
  incoming.pipe(target).pipe(outgoing);
  incoming.on('data', countPassedBytes);
  target.on('data', countPassedBytes);

  return RESPONSE_ALREADY_SENT;
}
