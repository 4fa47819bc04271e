import type { ServerResponse } from 'node:http';
import type { Route, Transfer } from '../../../hosting/index.ts';
import type { Outcome } from '../backend.ts';
import type { ExchangeGuard } from '../forward.ts';
import { hasBody } from '../headers.ts';
import { abortResponse, hasWholeRequest, isBlocked } from '../response.ts';
import { slowUploadBytesPerMs } from './limits.ts';
import { type Refusals, sendTooLarge } from './refusals.ts';

/** Forwards a request to its target. */
export type Send = (guard?: ExchangeGuard) => Promise<Outcome>;

const ignore = (): void => undefined;

/** One attempt to pass the request of a client to a target. It enforces the body size. */
export class Passage implements ExchangeGuard, Transfer {
  readonly client: string;
  readonly route: Route;
  readonly response: ServerResponse;
  readonly hasBody: boolean;
  isOfBusyClient = false;
  onConnected = ignore;
  onResponse: ExchangeGuard['onResponse'] = ignore;
  /** Ends the exchange with the target, once there is one. */
  abort = ignore;
  readonly #refusals: Refusals;
  readonly #beganMs: number;
  #bodyBytes = 0;

  constructor(client: string, route: Route, response: ServerResponse, refusals: Refusals) {
    this.client = client;
    this.route = route;
    this.response = response;
    this.hasBody = hasBody(response.req);
    this.#refusals = refusals;
    this.#beganMs = this.hasBody ? performance.now() : 0;
  }

  get waitsFor(): Transfer['waitsFor'] {
    const { response } = this;
    if (response.headersSent) return isBlocked(response) ? 'download' : 'nothing';

    // A full buffer shows that the body waits for the instance.
    const { readableLength, readableHighWaterMark } = response.req;
    if (!this.hasBody || hasWholeRequest(response) || readableLength >= readableHighWaterMark) return 'response';

    return this.#bodyBytes < slowUploadBytesPerMs * (performance.now() - this.#beganMs) ? 'upload' : 'nothing';
  }

  admitBody(bytes: number): boolean {
    const { app, service, bodyBytesMax: bytesMax } = this.route;
    this.#bodyBytes += bytes;
    if (bytesMax === undefined || this.#bodyBytes <= bytesMax) return true;

    this.#refusals.count({ app, service, client: this.client, reason: 'body', evidence: { bytesMax } });

    if (this.response.headersSent) abortResponse(this.response);
    else sendTooLarge(this.response, bytesMax);

    return false;
  }
}
