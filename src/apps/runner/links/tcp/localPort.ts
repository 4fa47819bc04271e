/** Connections between a peer and its runner. Applications share the loopback address, so each begins with a secret. */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { attempt, splitAddress } from '../../../../foundation/base/index.ts';
import { connectMsMax, localNoteBytesMax, tcpConnectionsMax } from '../limits.ts';
import { listen, tcpOptions } from '../listening.ts';

export interface LocalAddress {
  readonly port: number;
  readonly secret: string;
}

const host = '127.0.0.1';
const secretBytes = 24;

/** Returns a connection whose receiver gets `note`. It closes if that does not listen. */
export function dialLocalPort<Note>({ port, secret }: LocalAddress, note: Note): Socket {
  const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
  socket.on('error', () => socket.destroy());
  socket.write(`${secret}${JSON.stringify(note)}\n`);

  return socket;
}

/** A port on loopback that opens at its first use. */
export class LocalPort<Note> {
  readonly #secret = randomBytes(secretBytes).toString('hex');
  readonly #onConnection: (socket: Socket, note: Note) => void;
  readonly #sockets = new Set<Socket>();
  #open: { readonly server: Server; readonly address: Promise<LocalAddress> } | undefined;

  /** `onConnection` gets a paused socket. */
  constructor(onConnection: (socket: Socket, note: Note) => void) {
    this.#onConnection = onConnection;
  }

  open(): Promise<LocalAddress> {
    if (this.#open !== undefined) return this.#open.address;

    const server = createServer(tcpOptions, (socket) => this.#accept(socket)).unref();
    server.maxConnections = tcpConnectionsMax;

    const address = listen(server, host, 0).then((text) => ({ port: splitAddress(text).port, secret: this.#secret }));
    this.#open = { server, address };
    address.catch(() => this.close());
    return address;
  }

  /** Also closes its connections. */
  close(): void {
    this.#open?.server.close();
    this.#open = undefined;
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    const timeout = setTimeout(() => socket.destroy(), connectMsMax).unref();
    let read = Buffer.alloc(0);

    const onData = (chunk: Buffer): void => {
      read = Buffer.concat([read, chunk]);
      const end = read.indexOf('\n');
      if (end < 0 && read.length <= localNoteBytesMax) return;

      clearTimeout(timeout);
      socket.off('data', onData).pause();
      socket.unshift(read.subarray(end + 1));

      const note = this.#noteIn(read.subarray(0, Math.max(0, end)));
      if (note === undefined) socket.destroy();
      else this.#onConnection(socket, note);
    };

    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    socket.on('error', () => socket.destroy()).on('data', onData);
  }

  #noteIn(line: Buffer): Note | undefined {
    const secret = Buffer.from(this.#secret);
    const hasSecret = line.length > secret.length && timingSafeEqual(line.subarray(0, secret.length), secret);

    return hasSecret ? attempt(() => JSON.parse(String(line.subarray(secret.length))) as Note) : undefined;
  }
}
