import type { Socket } from 'node:dgram';
import { Duplex } from 'node:stream';
import { udpFlowBytesMax } from '../limits.ts';

const lengthBytes = 2;

/** Datagrams as a stream of bytes, each after its length. DNS has the same form over TCP. */
export class DatagramStream extends Duplex {
  readonly #send: (datagram: Buffer) => void;
  #unread: Buffer = Buffer.alloc(0);

  /** `send` gets the datagrams that are written to it. */
  constructor(send: (datagram: Buffer) => void) {
    super();
    this.#send = send;
  }

  /** Passes a datagram to its reader, or drops it if that is too slow. */
  receive(datagram: Buffer): void {
    if (this.destroyed || this.readableLength > udpFlowBytesMax) return;

    const length = Buffer.alloc(lengthBytes);
    length.writeUInt16BE(datagram.length);
    this.push(Buffer.concat([length, datagram]));
  }

  override _read(): void {
    // Datagrams come when they do.
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#unread = Buffer.concat([this.#unread, chunk]);

    while (this.#unread.length >= lengthBytes && !this.destroyed) {
      const end = lengthBytes + this.#unread.readUInt16BE();
      if (this.#unread.length < end) break;

      this.#send(this.#unread.subarray(lengthBytes, end));
      this.#unread = this.#unread.subarray(end);
    }

    done();
  }

  override _final(done: () => void): void {
    done();
    this.destroy();
  }
}

/** Returns the datagrams between a new socket and one address. It ends if that refuses them, and closes the socket. */
export function connectDatagrams(socket: Socket, host: string, port: number): Promise<DatagramStream | undefined> {
  const stream = new DatagramStream((datagram) => socket.send(datagram));
  socket.on('message', (datagram) => stream.receive(datagram)).on('error', () => stream.destroy());
  stream.once('close', () => socket.close());

  return new Promise((resolve) => {
    stream.once('close', () => resolve(undefined));
    socket.once('connect', () => resolve(stream)).connect(port, host);
  });
}
