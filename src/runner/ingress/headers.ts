import { randomUUID } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Origin } from './trustedProxies.ts';

/** Hop-by-hop headers. `expect` is handled by this ingress. */
const ofConnection = new Set([
  ...['connection', 'keep-alive', 'proxy-connection', 'te', 'trailer', 'transfer-encoding', 'upgrade', 'expect'],
  ...['http2-settings', 'proxy-authenticate', 'proxy-authorization'],
]);

/** Names the release that the ingress of another peer should route a request to. */
export const releaseHeader = 'x-selfman-release';
/** Asks the ingress of another peer whether it has a Socket.IO session. */
export const sessionHeader = 'x-selfman-session';

/** Frameworks trust these headers about the client. Some read an underscore in a name as a dash. */
const alwaysReplaced = /^(forwarded|x.real.ip|x.forwarded.(for|host|proto))$/;
const onlyFromProxies =
  /^(x.forwarded.(port|prefix|protocol|scheme|server|ssl)|(x.|true.|x.cluster.)?client.ip|x.url.scheme|front.end.https)$/;

/**
 * Returns the headers to forward. `origin` is undefined if another ingress received the request and has added its
 * headers.
 */
export function passedHeaders({ headers }: IncomingMessage, origin: Origin | undefined): IncomingHttpHeaders {
  const kept = withoutConnection(headers);
  delete kept[releaseHeader];
  if (origin === undefined) return kept;
  for (const name of Object.keys(kept))
    if (alwaysReplaced.test(name) || (!origin.isProxied && onlyFromProxies.test(name))) delete kept[name];
  const host = headers.host ?? headers[':authority'];
  return {
    ...kept,
    ...(host !== undefined && { host: String(host) }),
    ...(origin.host !== undefined && { 'x-forwarded-host': origin.host }),
    'x-forwarded-for': origin.address,
    'x-real-ip': origin.address,
    'x-forwarded-proto': origin.scheme,
    'x-request-id': headers['x-request-id'] ?? randomUUID(),
  };
}

/** Returns the lines of a response head in HTTP/1.1. */
export function headOf(status: string, headers: IncomingHttpHeaders): Buffer {
  const lines = Object.entries(headers).flatMap(([name, value]) =>
    [value ?? []].flat().map((one) => `${name}: ${one}`),
  );
  return Buffer.from([`HTTP/1.1 ${status}`, ...lines, '', ''].join('\r\n'), 'latin1');
}

/** Removes hop-by-hop headers, including those that `Connection` names. */
export function withoutConnection(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const named = String(headers.connection ?? '')
    .toLowerCase()
    .split(/\s*,\s*/);
  const kept: IncomingHttpHeaders = {};
  for (const [name, value] of Object.entries(headers))
    if (value !== undefined && !name.startsWith(':') && !ofConnection.has(name) && !named.includes(name))
      kept[name] = value;
  return kept;
}
