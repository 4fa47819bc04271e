import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { ResponseObserver } from './forward.ts';
import type { RequestTracker } from './requestTracker.ts';

/** `again`: nothing of the request was sent. `broken`: the connection broke before an answer began. */
export type Outcome = 'done' | 'again' | 'broken';

/** An instance that requests can go to. */
export interface Backend {
  readonly app: string;
  readonly service: string;
  readonly release: number;
  /** The value of the cookie that leads to it; empty: clients get none. */
  readonly affinityKey: string;
  /** New clients may come. */
  readonly isReady: boolean;
  /** It ends soon, and only completes pages that it has begun. */
  readonly isEnding: boolean;
  readonly tracker: RequestTracker;
  /** For requests that leave HTTP. */
  readonly headers: IncomingHttpHeaders;
  serve(
    request: IncomingMessage,
    response: ServerResponse,
    headers: IncomingHttpHeaders,
    observer?: ResponseObserver,
  ): Promise<Outcome>;
  /** A connection for a request that leaves HTTP; undefined if the instance has none. */
  connect(): Promise<Duplex | undefined>;
}
