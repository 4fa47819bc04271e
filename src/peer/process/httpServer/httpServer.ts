import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Socket, type Server as TcpServer } from 'node:net';
import {
  failure,
  formatAddress,
  type HostAndPort,
  isLoopback,
  type Result,
  success,
} from '../../../foundation/base/index.ts';
import { ClientPort, type PeerCredential } from '../../../foundation/security/index.ts';
import { dialled } from '../../../foundation/world/real/index.ts';
import type { AllowedHosts } from '../../../management/httpApi/client/index.ts';
import { httpAliveMs, httpConnectionsMax, httpGraceMs, httpHeaderBytesMax, httpHeadersMs } from '../core/limits.ts';
import type { PeerServices } from '../http/index.ts';
import { limitBodyTime, setOrigin } from '../http/index.ts';
import { PublicCommands } from './publicCommands.ts';

const notLoaded =
  'The peer could not load its HTTP interface, because too many files were open. Raise the limit and restart the peer.\n';

const needsTls =
  'HTTP/1.1 400 Bad Request\r\ncontent-type: text/plain\r\nconnection: close\r\n\r\nThis port needs TLS: use https://\n';

export interface HttpServer {
  /** `host:port` at which others reach it, with the actual port. */
  readonly address: string;
  /** Loads the request handler, unless a request has already done so. */
  load(): Promise<unknown>;
  /** Serves a stream from another peer. Its requests need a login like all others. */
  readonly servePeer: (stream: Socket) => void;
  /** Missing in a system without TLS. */
  readonly publicCommands: PublicCommands | undefined;
  close(): Promise<void>;
}

/**
 * Starts the HTTP server of a peer. The request handler and its libraries are loaded at the first request or when the
 * peer is ready, so that a restarted peer serves its clients sooner. `services` is called then.
 */
export async function serveHttp(
  at: HostAndPort,
  peer: string,
  own: AllowedHosts,
  services: () => PeerServices,
  credential?: PeerCredential,
  connectionsMax = httpConnectionsMax,
): Promise<Result<HttpServer, string>> {
  let listener: Promise<RequestListener | undefined> | undefined;
  const load = (): Promise<RequestListener | undefined> => {
    // The import fails if too many files are open. Node caches the failure until the process ends.
    listener ??= import('./httpRoutes.ts').then(
      ({ requestListener }) => requestListener(services(), own),
      () => undefined,
    );
    return listener;
  };

  // TCP keep-alive detects clients of a watch that have disappeared.
  const alive = { keepAlive: true, keepAliveInitialDelay: httpAliveMs };
  const limits = { maxHeaderSize: httpHeaderBytesMax, connectionsCheckingInterval: httpHeadersMs / 10 };
  const server = createServer({ ...alive, ...limits }, async (request, response) => {
    limitBodyTime(request);

    const handle = await load();
    if (handle !== undefined) return handle(request, response);
    response.writeHead(503).end(notLoaded);
  });

  server.headersTimeout = httpHeadersMs;
  server.requestTimeout = 0;
  const secured = credential && secureAcceptor(server, credential);
  const acceptor = secured?.acceptor ?? server;
  acceptor.maxConnections = Math.min(httpConnectionsMax, connectionsMax);

  if (acceptor !== server) {
    // Node enforces the header timeout only on a server that listens.
    server.emit('listening');
    acceptor.once('close', () => server.close());
  }

  const listening = await listen(acceptor, at);
  if (!listening.ok) return listening;

  // The server reports an error when it cannot accept more connections, and continues.
  acceptor.on('error', () => undefined);

  const publicCommands = credential && new PublicCommands(credential, (socket) => serve(server, socket));
  return success({
    publicCommands,
    address: dialled(listening.value, peer),
    load,
    servePeer: (stream) => {
      setOrigin(stream, 'peer');
      server.emit('connection', stream);
    },
    close: () => close(server, acceptor, secured?.port).finally(() => publicCommands?.close()),
  });
}

/** Accepts the connections of an HTTP server: encrypted ones, and plain ones of this machine. */
function secureAcceptor(server: Server, credential: PeerCredential): { acceptor: TcpServer; port: ClientPort } {
  const port = new ClientPort(credential, {
    accepted: (socket) => serve(server, socket),
    refusePlain: (socket: Socket) => socket.on('error', () => socket.destroy()).end(needsTls),
    failed: () => undefined,
  });
  const alive = { noDelay: true, keepAlive: true, keepAliveInitialDelay: httpAliveMs };
  return { acceptor: createTcpServer(alive, (tcp) => port.accept(tcp)), port };
}

function serve(server: Server, socket: Socket): void {
  server.emit('connection', socket);
  socket.resume();
}

function listen(server: TcpServer, { host, port }: HostAndPort): Promise<Result<string, string>> {
  return new Promise((resolve) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      const address = formatAddress({ host, port });
      const reason =
        error.code === 'EADDRINUSE'
          ? 'is in use by another program. Stop that program or choose another port'
          : `cannot be used: ${error.message}`;
      resolve(failure(`The HTTP address ${address} ${reason}.`));
    });
    server.listen({ host, port }, () => {
      const bound = server.address() as AddressInfo;
      if (isLoopback(bound.address) && !isLoopback(host)) {
        server.close();
        const text = `The HTTP address ${host} resolves to ${bound.address} on this machine, which others cannot reach. Use the network address of this machine.`;
        return resolve(failure(text));
      }
      resolve(success(formatAddress({ host, port: bound.port })));
    });
  });
}

/** Waits a moment for unfinished responses, then closes all connections. */
function close(server: Server, acceptor: TcpServer, port: ClientPort | undefined): Promise<void> {
  return new Promise((resolve) => {
    const end = setTimeout(() => {
      server.closeAllConnections();
      port?.close();
    }, httpGraceMs);
    acceptor.close(() => {
      clearTimeout(end);
      resolve();
    });
    server.closeIdleConnections();
  });
}
