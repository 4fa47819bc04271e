import { createServer as createHttp1Server, type IncomingMessage } from 'node:http';
import {
  createServer as createHttp2Server,
  type Http2ServerRequest,
  type Http2ServerResponse,
  type ServerHttp2Session,
} from 'node:http2';
import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { SortedConnections } from '../../../foundation/security/index.ts';
import { type Handlers, requestHeaderBytesMax, responseHeaderBytesMax, tcpOptions } from '../links/index.ts';
import type { Certificates } from './certificates.ts';
import { hasBody } from './headers.ts';
import { oneAtATime } from './http1Requests.ts';
import {
  connectionMegabytesMax,
  connectionWindowBytes,
  headersMsMax,
  headersPollMs,
  keepAliveMs,
  silentMsMax,
  streamsMax,
  streamWindowBytes,
} from './limits.ts';
import type { ConnectionGate } from './overload/connectionGate.ts';

/** The start of the connection preface of HTTP/2 without TLS (RFC 9113, 3.4). */
const http2Preface = 'PRI * HTTP/2.0';

/** Timeouts for the head of a request, and for an idle connection. */
export interface Timeouts {
  readonly headersMs: number;
  readonly idleMs: number;
}

const defaultTimeouts: Timeouts = { headersMs: headersMsMax, idleMs: keepAliveMs };

type Http2Listener = (request: Http2ServerRequest, response: Http2ServerResponse) => void;
type Accept = (socket: Duplex) => void;

/** Takes an unread connection that is no plain HTTP/1.1, or calls `serve`. */
export type Bypass = (client: Socket, protocol: 'tls' | 'http2', serve: () => void) => void;

/** A port for plain HTTP/1.1. Its requests have the headers that an ingress has added. */
export function openPlainPort(handlers: Handlers): Server {
  const port = createServer(tcpOptions);
  return port.on('connection', serveHttp1(port, handlers, defaultTimeouts, 2 * requestHeaderBytesMax));
}

/** One port for HTTP/1.1 and HTTP/2, each plain and with TLS. `gate` decides when a new connection is served. */
export function openPort(
  handlers: Handlers,
  certificates: Certificates,
  gate: Pick<ConnectionGate, 'onConnection'>,
  bypass: Bypass,
  timeouts = defaultTimeouts,
): Server {
  const port = createServer(tcpOptions);
  const http1 = serveHttp1(port, handlers, timeouts, requestHeaderBytesMax);
  const http2 = serveHttp2(handlers, timeouts);
  const options: TlsOptions = {
    ALPNProtocols: ['h2', 'http/1.1', 'http/1.0'],
    handshakeTimeout: timeouts.headersMs,
    SNICallback: (domain, done) => {
      const context = certificates.contextFor(domain);
      if (context === undefined) done(new Error(`there is no certificate for ${domain}`));
      else done(null, context);
    },
  };

  const tls = createTlsServer(options, (socket) => (socket.alpnProtocol === 'h2' ? http2 : http1)(socket));
  tls.on('tlsClientError', (_error, socket) => socket.destroy());

  const connections = new SortedConnections();
  return port.on('connection', (tcp) => {
    tcp.on('error', () => tcp.destroy());
    const onSorted = (isTls: boolean): void => {
      if (isTls) bypass(tcp, 'tls', () => tls.emit('connection', tcp));
      else findVersion(tcp, timeouts, (isHttp2) => (isHttp2 ? bypass(tcp, 'http2', () => http2(tcp)) : http1(tcp)));
    };
    gate.onConnection(tcp, () => connections.sort(tcp, onSorted, silentMsMax));
  });
}

/** Detects the HTTP version from the first bytes, and leaves them unread on the connection. */
function findVersion(tcp: Socket, { headersMs }: Timeouts, onFound: (isHttp2: boolean) => void): void {
  const timeout = setTimeout(() => tcp.destroy(), headersMs).unref();
  let read = Buffer.alloc(0);
  const onData = (chunk: Buffer): void => {
    read = Buffer.concat([read, chunk]);
    const start = read.toString('latin1', 0, http2Preface.length);
    if (start !== http2Preface && http2Preface.startsWith(start)) return;
    clearTimeout(timeout);
    tcp.off('data', onData).pause().unshift(read);
    onFound(start === http2Preface);
  };
  tcp.on('data', onData).resume();
}

function serveHttp1(port: Server, handlers: Handlers, timeouts: Timeouts, maxHeaderSize: number): Accept {
  const limits = { requestTimeout: 0, headersTimeout: timeouts.headersMs, connectionsCheckingInterval: headersPollMs };
  const options = { ...limits, keepAliveTimeout: timeouts.idleMs, maxHeaderSize };
  const onRequest = oneAtATime((request, response) => handlers.request(inOriginForm(request), response));
  const server = createHttp1Server(options, onRequest).on('checkContinue', askingForBody(onRequest));

  // Node enforces the header timeout only on a server that listens.
  server.emit('listening');
  port.once('close', () => server.close());

  const accept: Accept = (socket) => {
    server.emit('connection', socket);
    leaveUpgradeBodyUnread(socket);
    socket.resume();
  };

  // Java offers HTTP/2 with each first request. Such requests, and upgrades with a body, are parsed again without the
  // offer.
  server.on('upgrade', (request, client, head) => {
    if (!hasBody(request) && !/\bh2c\b/i.test(request.headers.upgrade ?? ''))
      return handlers.upgrade(inOriginForm(request), client, head);
    client.unshift(Buffer.concat([headWithoutUpgrade(request), head]));
    accept(client);
  });

  return accept;
}

/** Handles `Expect: 100-continue`. A client whose request is refused at once need not send its body. */
function askingForBody(onRequest: Handlers['request']): Handlers['request'] {
  return (request, response) => {
    onRequest(request, response);
    if (!response.headersSent) response.writeContinue();
  };
}

/** Changes a request for `http://HOST/PATH` into one for the path, with that host in `Host` (RFC 9112, 3.2.2). */
function inOriginForm(request: IncomingMessage): IncomingMessage {
  const [, host, path] = /^https?:\/\/([^/?#@]+)(?:\/|(?=\?)|$)(.*)$/i.exec(request.url ?? '') ?? [];
  if (host === undefined) return request;
  request.headers.host = host;
  request.url = `/${path}`;
  return request;
}

/** Node's parser of a connection. `onIncoming` gets each request head, and returns how to continue. */
interface Parser {
  onIncoming(request: { readonly upgrade: boolean }, keepAlive: boolean): number;
}
const stopParsing = 2;

/** Node 26 parses the body of an upgrade request. This leaves it on the connection, as earlier versions do. */
function leaveUpgradeBodyUnread(socket: Duplex): void {
  const { parser } = socket as { readonly parser?: Parser };
  if (!parser) return;
  const { onIncoming } = parser;
  parser.onIncoming = (request, keepAlive) => {
    const next = onIncoming(request, keepAlive);
    return request.upgrade ? stopParsing : next;
  };
}

function headWithoutUpgrade({ method, url, httpVersion, rawHeaders }: IncomingMessage): Buffer {
  const lines = rawHeaders.flatMap((name, at) =>
    at % 2 === 1 || name.toLowerCase() === 'upgrade' ? [] : [`${name}: ${rawHeaders[at + 1]}`],
  );
  return Buffer.from([`${method} ${url} HTTP/${httpVersion}`, ...lines, '', ''].join('\r\n'), 'latin1');
}

function serveHttp2({ request }: Handlers, { idleMs }: Timeouts): Accept {
  const options = {
    settings: { initialWindowSize: streamWindowBytes, maxConcurrentStreams: streamsMax },
    maxSessionMemory: connectionMegabytesMax,
    maxSendHeaderBlockLength: 2 * responseHeaderBytesMax,
  };
  const server = createHttp2Server(options).on('request', request as unknown as Http2Listener);
  server.on('checkContinue', askingForBody(request) as unknown as Http2Listener);
  server.on('sessionError', () => undefined);

  server.on('session', (session) => {
    session.setLocalWindowSize(connectionWindowBytes);
    closeWhenIdle(session, idleMs);
  });

  return (socket) => void server.emit('connection', socket);
}

/** A stream counts from the end of its headers, so this also ends a connection that never completes them. */
function closeWhenIdle(session: ServerHttp2Session, idleMs: number): void {
  let streams = 0;
  const timeout = setTimeout(() => streams === 0 && session.destroy(), idleMs).unref();
  session.once('close', () => clearTimeout(timeout));
  session.on('stream', (stream) => {
    streams++;
    stream.once('close', () => --streams === 0 && timeout.refresh());
  });
}
