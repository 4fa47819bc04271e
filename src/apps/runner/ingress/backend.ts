import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { ResponseObserver } from './forward.ts';
import type { RequestTracker } from './requestTracker.ts';

/**
 * `again`: no part of the request was sent. `broken`: the connection broke before the response began. `invalid`: the
 * head of the response is not valid HTTP.
 */
export type Outcome = 'done' | 'again' | 'broken' | 'invalid';

/** An instance that can serve requests. */
export interface Backend {
  readonly app: string;
  readonly service: string;
  /** Such as `web.3`. */
  readonly id: string;
  readonly release: number;
  /** The value of its session affinity cookie; empty: no cookie is set. */
  readonly affinityKey: string;
  /** It accepts new clients. */
  readonly isReady: boolean;
  /** It is draining, and only serves the remaining requests of pages that it has begun. */
  readonly isEnding: boolean;
  readonly tracker: RequestTracker;
  /** Extra headers for upgrade requests. */
  readonly headers: IncomingHttpHeaders;
  /** `port`: of a container; missing: that of its service. */
  serve(
    request: IncomingMessage,
    response: ServerResponse,
    headers: IncomingHttpHeaders,
    observer?: ResponseObserver,
    port?: number,
  ): Promise<Outcome>;
  /** Opens a connection for an upgrade request; undefined if the instance supports none. */
  connect(port?: number): Promise<Duplex | undefined>;
}
