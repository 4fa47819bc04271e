import { createServer as createPlainServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createSecureServer, type SecureServerOptions } from 'node:http2';
import { createServer, type Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { createSecureContext, type SecureContext } from 'node:tls';
import { SortedConnections } from '../../security/index.ts';
import { silentMsMax } from '../limits.ts';
import type { HostCertificate } from '../messages.ts';
import { hasBody } from './forward.ts';

const challengePath = '/.well-known/acme-challenge/';

/** The certificates of host names, and answers to the authority that makes them. */
export class Certificates {
  #contexts = new Map<string, SecureContext>();
  #challenges: Readonly<Record<string, string>> = {};

  follow(certificates: readonly HostCertificate[], challenges: Readonly<Record<string, string>>): void {
    this.#challenges = challenges;
    this.#contexts = new Map(
      certificates.flatMap((one) => {
        const context = contextOf(one);
        return context === undefined ? [] : [[one.domain, context] as const];
      }),
    );
  }

  contextFor(domain: string): SecureContext | undefined {
    return this.#contexts.get(domain.toLowerCase());
  }

  /** The answer to a request of the authority; undefined for other requests. */
  answerTo(path = ''): string | undefined {
    const token = path.startsWith(challengePath) ? path.slice(challengePath.length) : '';
    return Object.hasOwn(this.#challenges, token) ? this.#challenges[token] : undefined;
  }
}

/** Undefined for a damaged certificate: the other host names are served all the same. */
function contextOf({ certificate, key }: HostCertificate): SecureContext | undefined {
  try {
    return createSecureContext({ cert: certificate, key });
  } catch {
    return undefined;
  }
}

/** What is done with requests. */
export interface Handlers {
  readonly request: (asked: IncomingMessage, answer: ServerResponse) => void;
  /** For requests that leave HTTP. */
  readonly upgrade: (asked: IncomingMessage, client: Duplex, head: Buffer) => void;
}

/** A port for plain HTTP/1.1. */
export function openPlainPort({ request, upgrade }: Handlers): Server {
  const plain = createPlainServer({ requestTimeout: 0 }, request).on('connection', leaveUpgradeBodyUnread);
  plain.on(
    'upgrade',
    unlessHttp(upgrade, (client) => plain.emit('connection', client)),
  );
  return createServer({ noDelay: true }, (tcp) => plain.emit('connection', tcp));
}

/**
 * Java asks with each first request whether it may go on with HTTP/2. Such a request gets its answer in HTTP/1.1, and so
 * do those with a body: `serve` reads them again, now without the question.
 */
function unlessHttp(upgrade: Handlers['upgrade'], serve: (client: Duplex) => void): Handlers['upgrade'] {
  return (asked, client, head) => {
    if (!hasBody(asked) && !/\bh2c\b/i.test(asked.headers.upgrade ?? '')) return upgrade(asked, client, head);
    client.unshift(Buffer.concat([headWithoutUpgrade(asked), head]));
    serve(client);
    client.resume();
  };
}

/** The parser of a connection. `onIncoming` gets each request head, and returns how to go on. */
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

/**
 * One port for plain HTTP and for TLS with HTTP/1.1 and HTTP/2. `isRedirected`: plain requests to a host name with a
 * certificate are sent to the port for TLS.
 */
export function openPort({ request, upgrade }: Handlers, certificates: Certificates, isRedirected: boolean): Server {
  const plain = createPlainServer({ requestTimeout: 0 }, (asked, answer) => {
    const known = certificates.answerTo(asked.url);
    const host = (asked.headers.host ?? '').replace(/:\d+$/, '');
    if (known !== undefined) answer.end(known);
    else if (isRedirected && certificates.contextFor(host) !== undefined)
      answer.writeHead(308, { location: `https://${host}${asked.url}` }).end();
    else request(asked, answer);
  });
  const options: SecureServerOptions = {
    allowHTTP1: true,
    SNICallback: (domain, done) => {
      const context = certificates.contextFor(domain);
      if (context === undefined) done(new Error(`there is no certificate for ${domain}`));
      else done(null, context);
    },
  };
  const secure = createSecureServer(options, (asked, answer) =>
    request(asked as unknown as IncomingMessage, answer as unknown as ServerResponse),
  );
  plain.on('connection', leaveUpgradeBodyUnread);
  secure.on('secureConnection', leaveUpgradeBodyUnread);
  plain.on(
    'upgrade',
    unlessHttp(upgrade, (client) => plain.emit('connection', client)),
  );
  secure.on(
    'upgrade',
    unlessHttp(upgrade, (client) => secure.emit('secureConnection', client)),
  );
  secure.on('sessionError', () => undefined);
  secure.on('tlsClientError', (_error, socket) => socket.destroy());
  const connections = new SortedConnections();
  return createServer({ noDelay: true }, (tcp) => {
    tcp.on('error', () => tcp.destroy());
    const sorted = (isTls: boolean): void => {
      if (isTls) return void secure.emit('connection', tcp);
      plain.emit('connection', tcp);
      tcp.resume();
    };
    connections.sort(tcp, sorted, silentMsMax);
  });
}
