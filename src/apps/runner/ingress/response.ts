import { type IncomingHttpHeaders, type ServerResponse, STATUS_CODES } from 'node:http';
import { constants, type Http2ServerResponse } from 'node:http2';
import { headOf } from '../links/index.ts';

/** An HTTP/2 response has the interface of HTTP/1.1, but part of its state is in its stream. */
function streamOf(response: ServerResponse): Http2ServerResponse['stream'] | undefined {
  return (response as unknown as Partial<Http2ServerResponse>).stream;
}

/** Whether the response is complete or the client has left. */
export function isOver(response: ServerResponse): boolean {
  return (streamOf(response) ?? response).destroyed;
}

/** Whether a response waits until its client reads. */
export function isBlocked(response: ServerResponse): boolean {
  return (streamOf(response) ?? response).writableNeedDrain;
}

/** Whether the client has sent its whole request, even if that is unread. */
export function hasWholeRequest(response: ServerResponse): boolean {
  return response.req.complete || streamOf(response)?.state.remoteClose === 1;
}

/** Aborts a response, so that the client does not mistake a truncated one for complete. */
export function abortResponse(response: ServerResponse): void {
  const stream = streamOf(response);
  if (stream === undefined) response.destroy();
  else stream.close(constants.NGHTTP2_INTERNAL_ERROR);
}

/** The client opens a new connection for its next request. */
export function disableKeepAlive(response: ServerResponse): void {
  const stream = streamOf(response);
  if (stream === undefined) response.shouldKeepAlive = false;
  else stream.session?.close();
}

/** Node sends a status up to 999 in HTTP/1.1, and up to 599 in HTTP/2. */
export function isValidStatus(response: ServerResponse, status: number): boolean {
  return status >= 100 && (status < 600 || streamOf(response) === undefined);
}

/** Sends the status and the headers at once. Header values are bytes, and are not recoded. */
export function sendHead(response: ServerResponse, status: number, headers: IncomingHttpHeaders): void {
  if (streamOf(response) !== undefined) {
    response.writeHead(status, combined(headers));
    return;
  }
  // `flushHeaders` would encode the values as UTF-8.
  response.writeHead(status, headers).write('', 'latin1');
}

/** Sends an interim response, such as 103. A client of HTTP/1.0 gets none (RFC 9110, 15.2). */
export function sendInterim(response: ServerResponse, status: number, headers: IncomingHttpHeaders): void {
  const stream = streamOf(response);
  if (stream !== undefined) stream.additionalHeaders({ ...combined(headers), ':status': status });
  else if (response.req.httpVersion === '1.1')
    response.socket?.write(headOf(`${status} ${STATUS_CODES[status] ?? ''}`, headers));
}

/**
 * In HTTP/2 Node rejects repeated values for some headers. One line with all values is equivalent (RFC 9110, 5.3). A
 * value that ends with a space is invalid there (RFC 9113, 8.2.1).
 */
function combined(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(
    Object.entries(headers).map(([name, value = []]) => {
      const values = [value].flat().map((one) => one.replace(/(?<![ \t])[ \t]+$/, ''));
      return [name, name === 'set-cookie' ? values : [...new Set(values)].filter((one) => one !== '').join(', ')];
    }),
  );
}
