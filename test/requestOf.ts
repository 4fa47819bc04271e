import { bytesOfText } from '../src/foundation/base/index.ts';
import { Request } from '../src/redis/gateway/protocol/request.ts';

/** A request of texts. */
export function requestOf(...texts: readonly string[]): Request {
  const parts = texts.map(bytesOfText);
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  const spans: number[] = [];
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    spans.push(at, at + part.length);
    at += part.length;
  }
  const request = new Request();
  request.fill(bytes, spans);
  return request;
}
