import { createServer, type Server, type Socket } from 'node:net';
import { type Bytes, failure, type Result, success, withoutOutboundSlab } from '../../base/index.ts';
import type { Ref } from '../../component/index.ts';
import { ClientPort, type PeerCredential } from '../../security/index.ts';
import {
  type Address,
  type ClientStreams,
  type ConnectionId,
  connectionsMax,
  type Log,
  outputHighBytes,
  type StreamReport,
} from '../index.ts';
import { listenOn } from './address.ts';
import { clientInboundBytesMax, lingerIdleMs, lingerMsMax, lingerSentMs, refusedClientsMax } from './limits.ts';
import { ReadBackpressure } from './readBackpressure.ts';

const plainRefusal = '-ERR this port needs TLS: connect with rediss://\r\n';

interface Stream {
  readonly socket: Socket;
  readonly readBackpressure: ReadBackpressure;
  isCongested: boolean;
}

export class TcpStreams implements ClientStreams {
  /** The address on which it listens; undefined if this peer accepts no clients. */
  readonly address: Address | undefined;
  readonly #server: Server | undefined;
  readonly #log: Log;
  readonly #streams = new Map<ConnectionId, Stream>();
  readonly #port: ClientPort | undefined;
  #reports: Ref<StreamReport> | undefined;
  #last: ConnectionId = 0;

  private constructor(
    server: Server | undefined,
    address: Address | undefined,
    log: Log,
    credential: PeerCredential | undefined,
  ) {
    this.#server = server;
    this.address = address;
    this.#log = log;
    this.#port = credential && this.#securePort(credential);
    server?.on('connection', (socket) => (this.#port ? this.#port.accept(socket) : this.#accept(socket)));
    server?.on('error', (error) => log.note('error', 'listener', () => error.message));
  }

  /**
   * Listens for clients. A failure says what happened and what to do. Without an address no client can connect. With a
   * credential those of other machines must use TLS.
   */
  static async open(
    address: Address | undefined,
    log: Log,
    credential?: PeerCredential,
    clientsMax = connectionsMax,
  ): Promise<Result<TcpStreams, string>> {
    if (address === undefined) return success(new TcpStreams(undefined, undefined, log, undefined));

    const server = createServer({
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: 60_000,
      allowHalfOpen: true,
    });
    server.maxConnections = Math.min(connectionsMax, clientsMax + refusedClientsMax);

    const bound = await listenOn(server, address);
    return bound.ok ? success(new TcpStreams(server, bound.value, log, credential)) : failure(bound.error);
  }

  listen(reports: Ref<StreamReport>): void {
    this.#reports = reports;
  }

  write(connection: ConnectionId, bytes: Bytes): void {
    const stream = this.#streams.get(connection);
    if (stream === undefined || !stream.socket.writable) return;

    stream.socket.write(stream.socket.writableLength === 0 ? bytes : withoutOutboundSlab(bytes));
    const waitingBytes = stream.socket.writableLength;
    if (stream.isCongested || waitingBytes <= outputHighBytes) return;

    stream.isCongested = true;
    this.#report({ kind: 'congested', connection, waitingBytes });
  }

  taken(connection: ConnectionId, bytes: number): void {
    this.#streams.get(connection)?.readBackpressure.processed(bytes);
  }

  close(connection: ConnectionId): void {
    const socket = this.#streams.get(connection)?.socket;
    if (socket === undefined) return;

    socket.end();
    socket.removeAllListeners('data').resume();

    // A client that neither reads nor closes would keep its side open forever.
    destroyAfter(socket, lingerMsMax);
    socket.setTimeout(lingerIdleMs, () => socket.destroy());

    // When all replies have left, a client that only keeps sending does not count as active.
    socket.once('finish', () => destroyAfter(socket, lingerSentMs));
  }

  pause(connection: ConnectionId): void {
    this.#streams.get(connection)?.readBackpressure.pause();
  }

  resume(connection: ConnectionId): void {
    this.#streams.get(connection)?.readBackpressure.resume();
  }

  async closeAll(): Promise<void> {
    for (const { socket } of this.#streams.values()) socket.destroy();
    this.#port?.close();
    const server = this.#server;
    if (server !== undefined) await new Promise<void>((resolve) => server.close(() => resolve()));
  }

  #securePort(credential: PeerCredential): ClientPort {
    return new ClientPort(credential, {
      accepted: (socket) => {
        this.#accept(socket);
        socket.resume();
      },
      refusePlain: (socket) => socket.on('error', () => socket.destroy()).end(plainRefusal),
      failed: (reason) => this.#log.note('debug', 'listener', () => `a client did not become secure: ${reason}`),
    });
  }

  #accept(socket: Socket): void {
    // A client that connects before `listen` was called would wait forever. It is disconnected and can try again.
    if (this.#reports === undefined) {
      socket.destroy();
      return;
    }

    const connection = ++this.#last;
    const readBackpressure = new ReadBackpressure(socket, clientInboundBytesMax);
    const stream: Stream = { socket, readBackpressure, isCongested: false };
    this.#streams.set(connection, stream);
    this.#report({ kind: 'opened', connection, remote: `${socket.remoteAddress}:${socket.remotePort}` });

    socket.on('data', (chunk: Buffer) => {
      readBackpressure.received(chunk.length);
      this.#report({ kind: 'data', connection, bytes: new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length) });
    });

    socket.on('drain', () => {
      if (!stream.isCongested) return;
      stream.isCongested = false;
      this.#report({ kind: 'drained', connection });
    });

    socket.on('end', () => this.#report({ kind: 'ended', connection }));
    socket.on('error', (error) =>
      this.#log.note('debug', 'listener', () => `connection ${connection}: ${error.message}`),
    );

    socket.on('close', () => {
      this.#streams.delete(connection);
      this.#report({ kind: 'closed', connection });
    });
  }

  #report(report: StreamReport): void {
    this.#reports?.tell(report);
  }
}

/** The timer ends with the socket, because it would keep that in memory. */
function destroyAfter(socket: Socket, delayMs: number): void {
  if (socket.destroyed) return;

  const timeout = setTimeout(() => socket.destroy(), delayMs);
  socket.once('close', () => clearTimeout(timeout));
}
