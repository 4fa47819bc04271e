import { randomUUID } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Http2ServerRequest } from 'node:http2';
import { releaseHeader } from '../links/index.ts';
import { headerShownMax } from './limits.ts';
import type { Origin } from './trustedProxies.ts';

/** Hop-by-hop headers. `expect` is handled by this ingress. */
const ofConnection = new Set([
  ...['connection', 'keep-alive', 'proxy-connection', 'te', 'trailer', 'transfer-encoding', 'upgrade', 'expect'],
  ...['http2-settings', 'proxy-authenticate', 'proxy-authorization'],
]);

/** Asks the ingress of another peer whether it has a Socket.IO session. */
export const sessionHeader = 'x-selfman-session';
/** Tells the ingress of another peer that a request comes from a service of the application, and not from a client. */
export const internalHeader = 'x-selfman-internal';
/** Tells the ingress of another peer which instance got a request. */
export const instanceHeader = 'x-selfman-instance';
/** Tells the ingress of another peer that a request is for an extra address of its service. */
export const addressHeader = 'x-selfman-address';
export const requestIdHeader = 'x-request-id';

/** A value that fits into a log line as it is. A client or a proxy may choose such an id for its request. */
export const plainWordPattern = new RegExp(`^[!#-\\[\\]-~]{1,${headerShownMax}}$`);

/** Frameworks trust these headers about the client. Some read an underscore in a name as a dash. */
const alwaysReplaced = /^(forwarded|x.real.ip|x.forwarded.(for|host|proto))$/;
const onlyFromProxies =
  /^(x.forwarded.(port|prefix|protocol|scheme|server|ssl)|(x.|true.|x.cluster.)?client.ip|x.url.scheme|front.end.https)$/;

const isRelayOnly = (name: string): boolean =>
  name === releaseHeader || name === internalHeader || name === addressHeader;
const isReplacedForProxy = (name: string): boolean => isRelayOnly(name) || alwaysReplaced.test(name);
const isReplacedForClient = (name: string): boolean => isReplacedForProxy(name) || onlyFromProxies.test(name);

/**
 * Returns the headers to forward. `origin` is undefined if another ingress received the request and has added its
 * headers.
 */
export function passedHeaders({ headers }: IncomingMessage, origin: Origin | undefined): IncomingHttpHeaders {
  if (origin === undefined) return withoutConnection(headers, isRelayOnly);

  const kept = withoutConnection(headers, origin.isProxied ? isReplacedForProxy : isReplacedForClient);
  const host = headers.host ?? headers[':authority'];
  if (host !== undefined) kept.host = String(host);
  if (origin.host !== undefined) kept['x-forwarded-host'] = origin.host;
  kept['x-forwarded-for'] = origin.address;
  kept['x-real-ip'] = origin.address;
  kept['x-forwarded-proto'] = origin.scheme;

  const id = headers[requestIdHeader];
  kept[requestIdHeader] = typeof id === 'string' && plainWordPattern.test(id) ? id : randomUUID();
  return kept;
}

/**
 * Returns a copy without hop-by-hop headers, including those that `Connection` names, and without those for which
 * `isDropped` holds. It runs twice for each request; `delete` and spreading would make it several times slower.
 */
export function withoutConnection(
  headers: IncomingHttpHeaders,
  isDropped?: (name: string) => boolean,
): IncomingHttpHeaders {
  const { connection = 'keep-alive' } = headers;
  const named = connection === 'keep-alive' ? undefined : tokensIn(connection);
  const kept: IncomingHttpHeaders = {};
  for (const name of Object.keys(headers)) {
    if (name.startsWith(':') || ofConnection.has(name) || named?.includes(name) || isDropped?.(name)) continue;
    const value = headers[name];
    if (value !== undefined) kept[name] = value;
  }

  return kept;
}

/** Whether a body has a transfer coding besides `chunked`. The ingress would drop its name without decoding it. */
export function hasOtherCoding({ 'transfer-encoding': codings }: IncomingHttpHeaders): boolean {
  if (codings === undefined || codings === 'chunked') return false;
  return tokensIn(codings).some((one) => !/^(chunked|identity|)\s*$/.test(one));
}

function tokensIn(header: string): readonly string[] {
  return String(header)
    .toLowerCase()
    .split(/\s*,\s*/);
}

/** In HTTP/2 a body needs no header. */
export function hasBody(request: IncomingMessage): boolean {
  const { stream } = request as unknown as Partial<Http2ServerRequest>;
  if (stream !== undefined) return !stream.endAfterHeaders;
  return request.headers['transfer-encoding'] !== undefined || Number(request.headers['content-length'] ?? 0) > 0;
}
