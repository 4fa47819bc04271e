import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Http2ServerRequest } from 'node:http2';
import type { Readable } from 'node:stream';
import { type Dispatcher, errors, Pool } from 'undici';
import { idleMsMax, responseHeaderBytesMax } from '../limits.ts';
import { breakOff, isOver, sendHead, sendInterim } from './answer.ts';
import type { Outcome } from './backend.ts';
import type { Desk } from './desk.ts';
import { withoutConnection } from './headers.ts';

const repeatable = new Set(['GET', 'HEAD', 'OPTIONS']);

/** What affinity adds to a response, and learns from it. */
export interface ResponseObserver {
  /** The response waits for an event, so its time says nothing about the instance. */
  readonly isLongPoll: boolean;
  /** Returns a cookie to add to a response with these headers. */
  cookieFor(headers: IncomingHttpHeaders): string | undefined;
  /** Called before the client gets the chunk. */
  onData?(chunk: Buffer): void;
}

/** Returns connections to `host:port`. Responses may take any time. */
export function newPool(address: string, options: Pool.Options = {}): Pool {
  const timeouts = { keepAliveTimeout: idleMsMax, keepAliveMaxTimeout: idleMsMax, headersTimeout: 0, bodyTimeout: 0 };
  return new Pool(`http://${address}`, { ...timeouts, maxHeaderSize: responseHeaderBytesMax, ...options });
}

/** In HTTP/2 a body needs no header. */
export function hasBody(asked: IncomingMessage): boolean {
  const { stream } = asked as unknown as Partial<Http2ServerRequest>;
  if (stream !== undefined) return !stream.endAfterHeaders;
  return asked.headers['transfer-encoding'] !== undefined || Number(asked.headers['content-length'] ?? 0) > 0;
}

/** Whether a request changes nothing, so that it may be sent twice (RFC 9110, 9.2.2). */
export function isRepeatable(asked: IncomingMessage): boolean {
  return repeatable.has(asked.method ?? 'GET') && !hasBody(asked);
}

/** Read only once there is a connection: a request that was refused goes elsewhere as a whole. */
async function* bodyOf(asked: IncomingMessage): AsyncGenerator<Buffer> {
  try {
    yield* asked.iterator({ destroyOnReturn: false });
    // In HTTP/2 half a body ends like a whole one.
    if (asked.aborted) throw new Error('the client left');
  } finally {
    // An early answer leaves a rest. The next request of the client comes behind it.
    asked.resume();
  }
}

/** Passes a request on, and the answer back. Half an answer never looks whole: its connection breaks. */
export function forward(
  pool: Pool,
  asked: IncomingMessage,
  answer: ServerResponse,
  headers: IncomingHttpHeaders,
  desk?: Desk,
  observer?: ResponseObserver,
): Promise<Outcome> {
  const { method = 'GET', url: path = '/' } = asked;
  // The types of undici do not know that it takes generators.
  const body = hasBody(asked) ? (bodyOf(asked) as unknown as Readable) : null;
  return new Promise((resolve) => {
    pool.dispatch({ method: method as 'GET', path, headers, body }, new Exchange(answer, desk, observer, resolve));
  });
}

/** A request that is passed on, and its answer. */
class Exchange implements Dispatcher.DispatchHandler {
  readonly #answer: ServerResponse;
  readonly #desk: Desk | undefined;
  readonly #observer: ResponseObserver | undefined;
  readonly #resolve: (outcome: Outcome) => void;
  readonly #answered: ((isFailure: boolean) => void) | undefined;
  /** Missing until there is a connection. */
  #controller: Dispatcher.DispatchController | undefined;
  #isAnswered = false;
  #endStream = (): void => undefined;

  constructor(
    answer: ServerResponse,
    desk: Desk | undefined,
    observer: ResponseObserver | undefined,
    resolve: (outcome: Outcome) => void,
  ) {
    this.#answer = answer;
    this.#desk = desk;
    this.#resolve = resolve;
    this.#answered = desk?.begin(!observer?.isLongPoll);
    this.#observer = observer;
    answer.on('close', this.#leave).on('drain', this.#goOn);
  }

  readonly #leave = (): void => this.#controller?.abort(new Error('the client left'));
  readonly #goOn = (): void => this.#controller?.resume();

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    if (isOver(this.#answer)) this.#leave();
  }

  onResponseStart(_controller: Dispatcher.DispatchController, status: number, replied: IncomingHttpHeaders): void {
    if (status < 200) return sendInterim(this.#answer, status, withoutConnection(replied));
    this.#isAnswered = true;
    this.#answered?.(status >= 500);
    const answer = this.#answer;
    const all = [answer.getHeader('set-cookie'), replied['set-cookie'], this.#observer?.cookieFor(replied)];
    const cookies = all.flatMap((one) => one ?? []).map(String);
    const headers = withoutConnection(replied);
    // Some frameworks send the length of a body that they leave out (RFC 9110, 8.6).
    if (status === 204) delete headers['content-length'];
    sendHead(answer, status, { ...headers, ...(cookies.length > 0 && { 'set-cookie': cookies }) });
    if (isStream(replied)) this.#endStream = this.#desk?.stream(() => breakOff(answer)) ?? this.#endStream;
    // These have no body, but may name a length, for which undici would wait.
    if (status === 304 || status === 204) answer.end();
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#observer?.onData?.(chunk);
    if (!this.#answer.write(chunk)) controller.pause();
  }

  onResponseEnd(): void {
    this.#answer.end();
    this.#end('done');
  }

  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    const answer = this.#answer;
    if (error instanceof errors.HeadersOverflowError && !answer.headersSent && !isOver(answer))
      answer.writeHead(502).end(`The headers of the response are larger than ${responseHeaderBytesMax / 1_024} KB.\n`);
    const isDone = isOver(answer) || answer.headersSent;
    if (!this.#isAnswered) this.#answered?.(!isOver(answer));
    if (isDone && !answer.writableEnded) breakOff(answer);
    this.#end(isDone ? 'done' : this.#controller === undefined ? 'again' : 'broken');
  }

  #end(outcome: Outcome): void {
    this.#answer.off('close', this.#leave).off('drain', this.#goOn);
    this.#endStream();
    this.#desk?.end();
    this.#resolve(outcome);
  }
}

/** Events arrive for as long as the client listens. */
function isStream(headers: IncomingHttpHeaders): boolean {
  return String(headers['content-type'] ?? '').startsWith('text/event-stream');
}
