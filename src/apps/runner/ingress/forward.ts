import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import { type Dispatcher, errors, Pool } from 'undici';
import { responseHeaderBytesMax } from '../links/index.ts';
import type { Outcome } from './backend.ts';
import { CompressedBody } from './compression/compressedBody.ts';
import type { Compressor } from './compression/compressor.ts';
import { hasBody, hasOtherCoding, instanceHeader, requestIdHeader, withoutConnection } from './headers.ts';
import { abandonedAfterMs, idleMsMax } from './limits.ts';
import { markBrokenBody } from './requestOutcomes.ts';
import { type RequestTrace, traceOf, withRequestId } from './requestTrace.ts';
import type { RequestTracker } from './requestTracker.ts';
import { abortResponse, isOver, isValidStatus, sendHead, sendInterim } from './response.ts';

const repeatable = new Set(['GET', 'HEAD', 'OPTIONS']);

/** Lets overload protection follow an exchange, and end it. */
export interface ExchangeGuard {
  /** Set by the exchange. The guard calls it after it has ended the response itself. */
  abort: () => void;
  /** Its client has many open requests at the same peer. */
  readonly isOfBusyClient: boolean;
  onConnected(): void;
  /** Counts a piece of the request body. Returns false if the guard has refused the request. */
  admitBody(bytes: number): boolean;
  onResponse(headers: IncomingHttpHeaders): void;
}

/** Lets session affinity read a response and add a cookie to it. */
export interface ResponseObserver {
  /** The response waits for an event, so its latency says nothing about the instance. */
  readonly isLongPoll: boolean;
  /** Returns a cookie to add to a response with these headers. */
  cookieFor(headers: IncomingHttpHeaders): string | undefined;
  /** Called before the client gets the chunk. */
  onData?(chunk: Buffer): void;
  readonly guard?: ExchangeGuard | undefined;
  /** Missing if the response must stay as it is. */
  readonly compressor?: Compressor | undefined;
}

/** Returns a connection pool for `host:port`. Responses have no timeout. */
export function newPool(address: string, options: Pool.Options = {}): Pool {
  const timeouts = { keepAliveTimeout: idleMsMax, keepAliveMaxTimeout: idleMsMax, headersTimeout: 0, bodyTimeout: 0 };
  return new Pool(`http://${address}`, { ...timeouts, maxHeaderSize: responseHeaderBytesMax, ...options });
}

/** Whether a request changes nothing, so that it may be sent twice (RFC 9110, 9.2.2). */
export function isRepeatable(request: IncomingMessage): boolean {
  return repeatable.has(request.method ?? 'GET') && !hasBody(request);
}

/** The body is read only once there is a connection, so a refused request can be retried elsewhere. */
async function* bodyOf(request: IncomingMessage, guard: ExchangeGuard | undefined): AsyncGenerator<Buffer> {
  try {
    for await (const chunk of request.iterator({ destroyOnReturn: false })) {
      if (guard?.admitBody(chunk.length) === false) throw new Error('the body is too large');
      yield chunk;
    }

    // In HTTP/2 a truncated body ends like a complete one.
    if (request.aborted) throw new Error('the client left');
  } finally {
    // Discard the rest of the body after an early response. The client's next request follows it.
    request.resume();
  }
}

/** Proxies a request and its response. If the response is truncated, the client's connection is aborted. */
export function forward(
  pool: Pool,
  request: IncomingMessage,
  response: ServerResponse,
  headers: IncomingHttpHeaders,
  tracker?: RequestTracker,
  observer?: ResponseObserver,
): Promise<Outcome> {
  const { method = 'GET', url: path = '/' } = request;
  // undici accepts generators, but its types do not say so.
  const body = hasBody(request) ? (bodyOf(request, observer?.guard) as unknown as Readable) : null;
  return new Promise((resolve) => {
    pool.dispatch({ method: method as 'GET', path, headers, body }, new Exchange(response, tracker, observer, resolve));
  });
}

/** Takes the body of a response. */
interface BodySink {
  write(chunk: Buffer): boolean;
  once(event: 'drain', listener: () => void): void;
  end(): void;
}

/** One proxied request and its response. */
class Exchange implements Dispatcher.DispatchHandler {
  readonly #response: ServerResponse;
  readonly #tracker: RequestTracker | undefined;
  readonly #observer: ResponseObserver | undefined;
  readonly #trace: RequestTrace | undefined;
  readonly #resolve: (outcome: Outcome) => void;
  readonly #onResponse: ((isFailure: boolean) => void) | undefined;
  /** Missing until there is a connection, and after the end. */
  #controller: Dispatcher.DispatchController | undefined;
  #hasResponse = false;
  #sink: BodySink;
  /** `sized`: it has a length, so its pieces are due at once. Events may end at any time. */
  #body: 'sized' | 'chunked' | 'events' = 'chunked';
  #progressMs = 0;
  #endStream: (() => void) | undefined;

  constructor(
    response: ServerResponse,
    tracker: RequestTracker | undefined,
    observer: ResponseObserver | undefined,
    resolve: (outcome: Outcome) => void,
  ) {
    this.#response = response;
    this.#sink = response;
    this.#trace = traceOf(response);
    this.#tracker = tracker;
    this.#resolve = resolve;
    this.#onResponse = tracker?.begin(!observer?.isLongPoll);
    this.#observer = observer;
    if (observer?.guard !== undefined) observer.guard.abort = this.#abort;

    // First, because the outcome is counted at the same event.
    response.prependListener('close', this.#abort);
  }

  readonly #abort = (): void => {
    const controller = this.#controller;
    if (controller === undefined) return;

    const isBodyDue = this.#body === 'sized' && !controller.paused;
    if (isBodyDue && performance.now() - this.#progressMs > abandonedAfterMs)
      markBrokenBody(this.#response, 'abandoned');

    controller.abort(new Error('the client left'));
  };

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    this.#observer?.guard?.onConnected();
    if (isOver(this.#response) || this.#response.headersSent) this.#abort();
  }

  onResponseStart(controller: Dispatcher.DispatchController, status: number, upstream: IncomingHttpHeaders): void {
    if (!isValidStatus(this.#response, status) || hasOtherCoding(upstream))
      return controller.abort(new errors.HTTPParserError('invalid status or transfer coding'));
    if (status < 200) return sendInterim(this.#response, status, withoutConnection(upstream));

    this.#hasResponse = true;
    if (this.#tracker !== undefined) this.#tracker.answered++;
    this.#onResponse?.(status >= 500);
    this.#observer?.guard?.onResponse(upstream);
    if (this.#trace?.peer !== undefined) this.#trace.instance = upstream[instanceHeader]?.toString();

    const response = this.#response;
    const headers = withoutConnection(upstream, isWithheld);
    if (this.#trace !== undefined) {
      headers[requestIdHeader] ??= this.#trace.id;
      this.#trace.responseId = headers[requestIdHeader];
    }

    const ofRelease = response.getHeader('set-cookie');
    const ofInstance = this.#observer?.cookieFor(upstream);
    if (ofRelease !== undefined || ofInstance !== undefined)
      headers['set-cookie'] = [ofRelease, upstream['set-cookie'], ofInstance].flatMap((one) => one ?? []).map(String);

    // Last, because Node recodes a `Content-Disposition` that follows the length. Some frameworks send the length of a
    // body that they omit (RFC 9110, 8.6).
    const length = upstream['content-length'];
    if (length !== undefined && status !== 204) headers['content-length'] = length;
    this.#sendHead(status, headers);

    this.#body = isStream(upstream) ? 'events' : length === undefined ? 'chunked' : 'sized';
    this.#progressMs = performance.now();
    if (this.#body === 'events') this.#endStream = this.#tracker?.stream(() => abortResponse(response));
    // These may have a Content-Length but have no body. undici would wait for one.
    if (status === 304 || status === 204) response.end();
  }

  #sendHead(status: number, headers: IncomingHttpHeaders): void {
    const compressor = this.#observer?.compressor;
    const coding = compressor?.negotiate(this.#response.req, status, headers);

    if (coding === undefined) sendHead(this.#response, status, headers);
    else this.#sink = new CompressedBody(compressor!, this.#response, { status, headers }, coding);
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#progressMs = performance.now();
    this.#observer?.onData?.(chunk);
    if (this.#trace !== undefined) this.#trace.bytes = (this.#trace.bytes ?? 0) + chunk.length;
    if (this.#sink.write(chunk) || controller.paused) return;
    controller.pause();
    this.#sink.once('drain', () => this.#controller?.resume());
  }

  onResponseEnd(): void {
    this.#sink.end();
    this.#end('done');
  }

  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    const response = this.#response;
    const isRefused = !this.#hasResponse && response.headersSent;
    if (error instanceof errors.HeadersOverflowError && !response.headersSent && !isOver(response))
      withRequestId(response)
        .writeHead(502)
        .end(`The headers of the response are larger than ${responseHeaderBytesMax / 1_024} KB.\n`);

    const isCutOff = this.#hasResponse && !isOver(response) && !response.writableEnded;
    if (isCutOff && this.#body !== 'events') markBrokenBody(response, 'failed');

    const isDone = isOver(response) || response.headersSent || this.#sink !== response;
    if (!this.#hasResponse) this.#onResponse?.(!isOver(response) && !isRefused);
    if (isDone && !isRefused && !response.writableEnded) abortResponse(response);
    this.#end(isDone ? 'done' : this.#controller === undefined ? 'again' : outcomeOf(error));
  }

  #end(outcome: Outcome): void {
    this.#controller = undefined;
    if (outcome !== 'done') this.#response.off('close', this.#abort);
    this.#endStream?.();
    this.#tracker?.end();
    this.#resolve(outcome);
  }
}

/** Returns the outcome of a request that was sent and got no valid head. */
function outcomeOf(error: Error): Outcome {
  // undici reports a 100 or 101 that was not requested as an error of the socket.
  const isUnrequested = error instanceof errors.SocketError && /^bad (response|upgrade)$/.test(error.message);
  // The parser also fails if the connection ends in the middle of the head.
  const isMalformed = error instanceof errors.HTTPParserError && !error.message.includes('Invalid EOF state');
  return isUnrequested || isMalformed ? 'invalid' : 'broken';
}

const isWithheld = (name: string): boolean => name === 'content-length' || name === instanceHeader;

/** Server-sent events arrive for as long as the client listens. */
function isStream(headers: IncomingHttpHeaders): boolean {
  return String(headers['content-type'] ?? '').startsWith('text/event-stream');
}
