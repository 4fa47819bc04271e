import { randomUUID } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Origin } from './trustedProxies.ts';

/** They concern one connection, not the request. `expect` was answered here. */
const ofConnection = new Set([
  ...['connection', 'keep-alive', 'proxy-connection', 'te', 'trailer', 'transfer-encoding', 'upgrade', 'expect'],
  ...['http2-settings', 'proxy-authenticate', 'proxy-authorization'],
]);

/** Which release a request should meet, for the ingress of another peer. */
export const releaseHeader = 'x-selfman-release';
/** Asks the ingress of another peer whether a Socket.IO session lives there. */
export const sessionHeader = 'x-selfman-session';

/** Frameworks believe these about the client. Some read an underscore in a name as a dash. */
const alwaysReplaced = /^(forwarded|x.real.ip|x.forwarded.(for|host|proto))$/;
const onlyFromProxies =
  /^(x.forwarded.(port|prefix|protocol|scheme|server|ssl)|(x.|true.|x.cluster.)?client.ip|x.url.scheme|front.end.https)$/;

/** The headers that are passed on. `origin` is undefined if another ingress has received the request, and added its own. */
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

/** The headers without those of one connection, and those that `Connection` names. */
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
