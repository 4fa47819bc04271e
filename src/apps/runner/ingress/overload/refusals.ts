import type { ServerResponse } from 'node:http';
import { type RefusalCount, RefusalPacer, type Throttling } from '../../../hosting/index.ts';
import { hasBody } from '../headers.ts';
import { withRequestId } from '../requestTrace.ts';
import { abortResponse, isOver } from '../response.ts';
import { discardMsMax, throttlingsMax } from './limits.ts';

export type Refusal = Omit<Throttling, 'isAdvice'>;

/** Names the reason of a 429, for its client and for a relaying ingress. */
export const refusalHeader = 'x-selfman-refusal';

const plainText = { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' };

/** Sends the refusals of an ingress, and counts them for the metrics and for `selfman why`. */
export class Refusals {
  readonly #counts = new Map<string, Omit<RefusalCount, 'count'> & { count: number }>();
  readonly #recent = new Map<string, Throttling>();
  readonly #pacer = new RefusalPacer();

  get counts(): readonly RefusalCount[] {
    return [...this.#counts.values()];
  }

  /** Returns some of the clients that were refused since the last call. */
  takeRecent(): readonly Throttling[] {
    const recent = [...this.#recent.values()];
    this.#recent.clear();
    return recent;
  }

  /** Removes the counters of all other applications. */
  keepOnly(apps: ReadonlySet<string>): void {
    for (const [name, { app }] of this.#counts) if (app !== '' && !apps.has(app)) this.#counts.delete(name);
  }

  advise(refusal: Refusal): void {
    this.#note(refusal, true);
  }

  count(refusal: Refusal): void {
    this.countRepeated(refusal, refusal.reason);
    this.#note(refusal, false);
  }

  /** Counts a refusal without naming its client, which the peer that has decided does. */
  countRepeated({ app, service }: Pick<Refusal, 'app' | 'service'>, reason: Refusal['reason']): void {
    const name = `${app} ${service} ${reason}`;
    const counter = this.#counts.get(name) ?? { app, service, reason, count: 0 };
    counter.count++;
    this.#counts.set(name, counter);
  }

  sendTooMany(response: ServerResponse, reason: Refusal['reason'], waitMs: number): void {
    const delayMs = this.#pacer.take(performance.now());

    if (delayMs === 0) sendTooManyNow(response, reason, waitMs);
    else setTimeout(sendTooManyNow, delayMs, response, reason, waitMs);
  }

  #note(refusal: Refusal, isAdvice: boolean): void {
    const name = `${refusal.app} ${refusal.service} ${refusal.reason} ${refusal.client}`;
    if (this.#recent.size < throttlingsMax && !this.#recent.has(name)) this.#recent.set(name, { ...refusal, isAdvice });
  }
}

export function retrySecondsOf(waitMs: number): string {
  return String(Math.ceil(waitMs / 1_000));
}

export function sendTooManyNow(response: ServerResponse, reason: Refusal['reason'], waitMs: number): void {
  const seconds = retrySecondsOf(waitMs);
  respond(
    response,
    429,
    { 'retry-after': seconds, [refusalHeader]: reason },
    `Too many requests from your address. Try again in ${seconds} s.\n`,
  );
}

export function sendTooLarge(response: ServerResponse, bytesMax: number): void {
  respond(response, 413, {}, `The request body is larger than ${bytesMax} bytes.\n`);
}

export function sendTimeout(response: ServerResponse): void {
  respond(response, 408, {}, 'The request body has not arrived.\n');
}

/** Refuses a request with a short text, and discards its body. */
export function respond(response: ServerResponse, status: number, headers: Record<string, string>, text: string): void {
  if (isOver(response) || response.headersSent) return;

  withRequestId(response).writeHead(status, { ...plainText, ...headers, 'content-length': text.length });

  // Without keep-alive the end of the response closes the socket, and a client that still sends would only see that.
  const request = response.req;
  const wouldCutUpload = response.shouldKeepAlive === false && hasBody(request) && !request.complete;
  if (wouldCutUpload) {
    response.write(text);
    request.once('end', () => response.end());
  } else {
    response.end(text);
  }

  if (hasBody(request)) discardBody(response);
}

function discardBody(response: ServerResponse): void {
  const request = response.req;
  // `resume` alone has no effect while the body is being forwarded.
  request.on('data', () => undefined).resume();
  if (request.complete) return;

  const close = () => (request.httpVersionMajor === 2 ? abortResponse(response) : request.socket.destroy());
  const timeout = setTimeout(close, discardMsMax).unref();
  request.once('end', () => clearTimeout(timeout));
}
