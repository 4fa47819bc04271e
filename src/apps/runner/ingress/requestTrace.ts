import type { ServerResponse } from 'node:http';

/** The facts about a request that its way through the ingress adds for the access log. */
export interface RequestTrace {
  /** The last instance that was tried, such as `web.3`; undefined if there was none, or its peer has not named it. */
  instance: string | undefined;
  /** The peer of that instance, if it is another one. */
  peer: string | undefined;
  /** The forwarded bytes of the response body; undefined if none were forwarded. */
  bytes: number | undefined;
}

const traces = new WeakMap<ServerResponse, RequestTrace>();

export function beginTrace(response: ServerResponse): RequestTrace {
  const trace: RequestTrace = { instance: undefined, peer: undefined, bytes: undefined };
  traces.set(response, trace);

  return trace;
}

/** Returns undefined if this ingress does not log the request. */
export function traceOf(response: ServerResponse): RequestTrace | undefined {
  return traces.get(response);
}
