/** TOKEN-3: the requests of a public connection are checked one by one, so that each failure counts before the next. */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

const withWaitingRequest = new WeakSet<Socket>();

/**
 * Resolves when the response before has ended. An ordinary client may be that quick with one request. Returns false
 * for a further one.
 */
export async function takeTurn(socket: Socket, response: ServerResponse): Promise<boolean> {
  if (response.socket !== null) return true;
  if (withWaitingRequest.has(socket)) return false;

  withWaitingRequest.add(socket);
  await once(response, 'socket');
  withWaitingRequest.delete(socket);
  return true;
}
