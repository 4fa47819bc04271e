import type { Socket as UdpSocket } from 'node:dgram';
import type { Socket } from 'node:net';
import { tcpConnectionsMax } from '../../../links/index.ts';
import type { SocketProcess } from './socketProcess.ts';

/** Undefined after a failure. */
type Opening = Promise<{ close(): void } | undefined>;

/** The ports of a switch. Each pass names all that stay open, and ends with `closeOthers`. A failed one is tried again. */
export class SwitchListeners {
  readonly #sockets: SocketProcess;
  readonly #open = new Map<string, Opening>();
  readonly #kept = new Set<string>();

  constructor(sockets: SocketProcess) {
    this.#sockets = sockets;
  }

  keepTcp(address: string, port: number, accept: (client: Socket) => void): void {
    this.#keep(`tcp ${address} ${port}`, async () => {
      const server = await this.#sockets.listen(address, port);
      if (server === undefined) return undefined;

      server.maxConnections = tcpConnectionsMax;
      server.on('connection', (client) => accept(client.setNoDelay().on('error', () => client.destroy())));
      return server.on('error', () => undefined);
    });
  }

  keepUdp(address: string, port: number, serve: (socket: UdpSocket) => void): void {
    this.#keep(`udp ${address} ${port}`, async () => {
      const socket = await this.#sockets.bindUdp(address, port);
      if (socket !== undefined) serve(socket);

      return socket;
    });
  }

  closeOthers(): void {
    for (const [key, opening] of this.#open) {
      if (this.#kept.has(key)) continue;

      this.#open.delete(key);
      void opening.then((listener) => listener?.close());
    }

    this.#kept.clear();
  }

  async opened(): Promise<void> {
    await Promise.all(this.#open.values());
  }

  #keep(key: string, open: () => Opening): void {
    this.#kept.add(key);
    if (this.#open.has(key)) return;

    const opening = open().catch(() => undefined);
    this.#open.set(key, opening);

    void opening.then((listener) => {
      if (listener === undefined && this.#open.get(key) === opening) this.#open.delete(key);
    });
  }
}
