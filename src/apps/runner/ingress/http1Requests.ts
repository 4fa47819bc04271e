import type { IncomingMessage, RequestListener } from 'node:http';
import type { Socket } from 'node:net';
import { hasOtherCoding } from './headers.ts';
import { pipelinedMax } from './limits.ts';

/**
 * Returns a listener that passes on the valid requests of a connection one at a time. Node emits pipelined requests at
 * once, but only safe ones may run in parallel (RFC 9112, 9.3.2), and a waiting response gets no `close` event.
 */
export function oneAtATime(listener: RequestListener): RequestListener {
  const waiting = new WeakMap<Socket, number>();
  const handle: RequestListener = (request, response) => {
    const refusal = refusalOf(request);
    if (refusal === undefined) listener(request, response);
    else response.writeHead(refusal.status, { connection: 'close' }).end(`${refusal.reason}\n`);
  };
  return (request, response) => {
    if (response.socket !== null) return handle(request, response);

    const { socket } = request;
    const count = (waiting.get(socket) ?? 0) + 1;
    if (count > pipelinedMax) {
      socket.destroy();
      return;
    }

    waiting.set(socket, count);
    response.once('socket', () => {
      waiting.set(socket, waiting.get(socket)! - 1);
      // Node flushes the response after this event, and would finish a complete one twice.
      process.nextTick(() => socket.destroyed || handle(request, response));
    });
  };
}

/** Checks the rules of RFC 9112 (3.2 and 6.1) that Node's parser does not check. */
function refusalOf({ headers, rawHeaders, httpVersion }: IncomingMessage) {
  let hosts = 0;
  for (let at = 0; at < rawHeaders.length; at += 2) if (/^host$/i.test(rawHeaders[at]!)) hosts++;
  if (hosts > 1) return { status: 400, reason: 'The request has more than one Host header.' };
  if (headers['transfer-encoding'] === undefined) return undefined;
  if (httpVersion === '1.0') return { status: 400, reason: 'HTTP/1.0 has no Transfer-Encoding.' };

  return hasOtherCoding(headers)
    ? { status: 501, reason: 'The only supported Transfer-Encoding is chunked.' }
    : undefined;
}
