import type { MiddlewareHandler } from 'hono';
import { bodyLimit as limitOfHono } from 'hono/body-limit';

/** Refuses a body of more than `maxSize` bytes with 413. The request may be chunked, or have no length and no body. */
export function bodyLimit(options: { readonly maxSize: number }): MiddlewareHandler {
  const limit = limitOfHono(options);
  return (context, next) => {
    const { url, method, headers, body, signal } = context.req.raw;
    // Hono copies a request of unknown length, and the global `Request` cannot copy that of the Node adapter.
    if (body !== null && (!headers.has('content-length') || headers.has('transfer-encoding')))
      context.req.raw = new Request(url, { method, headers, body, signal, duplex: 'half' } as RequestInit);
    return limit(context, next);
  };
}
