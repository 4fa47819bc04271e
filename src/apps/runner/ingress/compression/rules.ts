/** Which responses are compressed, and with which coding. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { COMPRESSIBLE_CONTENT_TYPE_REGEX as compressibleType } from 'hono/utils/compress';
import { acceptedLengthMax, compressedBytesMax, compressedBytesMin } from './limits.ts';
import { Negotiator } from './negotiator.ts';

export type Coding = 'br' | 'gzip';

/** The types of the library lack the options of its version 1. */
interface CodingNegotiator {
  encoding(available: readonly string[], options: { preferred: readonly string[] }): Coding | 'identity' | undefined;
}

/** The best one first. */
const offered = ['br', 'gzip', 'identity'];
/** These cover the bytes that are sent. */
const digestHeaders = ['content-digest', 'repr-digest', 'digest', 'content-md5'];
const noTransform = /\bno-transform\b/i;
const attachment = /^\s*attachment\b/i;
const variesAlready = /\*|(^|[\s,])accept-encoding\s*(,|$)/i;

/** Whether some client would get the resource compressed. It runs for each response, so the cheap checks come first. */
export function isCompressible(status: number, headers: IncomingHttpHeaders): boolean {
  const { 'content-type': type, 'content-length': length } = headers;
  const isUnfit = status !== 206 && (Number(length) < compressedBytesMin || Number(length) > compressedBytesMax);
  if (type === undefined || isUnfit || status === 204 || status === 205) return false;

  return (
    headers['content-encoding'] === undefined &&
    compressibleType.test(type) &&
    !noTransform.test(headers['cache-control'] ?? '') &&
    !attachment.test(headers['content-disposition'] ?? '') &&
    !hasDigest(headers)
  );
}

function hasDigest(headers: IncomingHttpHeaders): boolean {
  for (const name of digestHeaders) if (headers[name] !== undefined) return true;

  return false;
}

/** Tells caches that the response depends on `Accept-Encoding`. */
export function addVary(headers: IncomingHttpHeaders): void {
  const { vary } = headers;

  if (vary === undefined) headers.vary = 'accept-encoding';
  else if (!variesAlready.test(vary)) headers.vary = `${vary}, accept-encoding`;
}

/** Whether a request allows a compressed body. In HTTP/1.0 a truncated one would look complete. */
export function mayGetCoding({ method, httpVersion, headers }: IncomingMessage): boolean {
  const accepted = headers['accept-encoding'];
  if (accepted === undefined || accepted.length > acceptedLengthMax) return false;

  return (
    method !== 'HEAD' &&
    httpVersion !== '1.0' &&
    headers.range === undefined &&
    !noTransform.test(headers['cache-control'] ?? '')
  );
}

/** Returns the coding that a client prefers (RFC 9110, 12.5.3); undefined for none. */
export function preferredCoding(request: IncomingMessage): Coding | undefined {
  const negotiator = new Negotiator(request) as CodingNegotiator;
  const coding = negotiator.encoding(offered, { preferred: offered });

  return coding === 'identity' ? undefined : coding;
}
