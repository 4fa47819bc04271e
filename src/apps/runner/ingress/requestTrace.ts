import type { ServerResponse } from 'node:http';
import { requestIdHeader } from './headers.ts';

/** The facts about a request that its way through the ingress adds for the access log. */
export interface RequestTrace {
  readonly id: string;
  /** The id in the response. An application may answer with its own. */
  responseId: unknown;
  /** The last instance that was tried, such as `web.3`; undefined if there was none, or its peer has not named it. */
  instance: string | undefined;
  /** The peer of that instance, if it is another one. */
  peer: string | undefined;
  /** The forwarded bytes of the response body; undefined if none were forwarded. */
  bytes: number | undefined;
}

/** A `WeakMap` of responses would cost a hundredth of a request, and more in the garbage collector. */
const traceKey = Symbol('trace');

type TracedResponse = ServerResponse & { [traceKey]?: RequestTrace };

export function beginTrace(response: TracedResponse, id: string): RequestTrace {
  const trace: RequestTrace = { id, responseId: id, instance: undefined, peer: undefined, bytes: undefined };
  response[traceKey] = trace;

  return trace;
}

/** Returns undefined if this ingress does not log the request. */
export function traceOf(response: TracedResponse): RequestTrace | undefined {
  return response[traceKey];
}

/**
 * Adds the id of its request to a response that this process writes itself. A proxied one gets it with its other
 * headers, because Node copies and checks all of them twice after a `setHeader`.
 */
export function withRequestId(response: ServerResponse): ServerResponse {
  const trace = traceOf(response);
  if (trace !== undefined) response.setHeader(requestIdHeader, trace.id);

  return response;
}
