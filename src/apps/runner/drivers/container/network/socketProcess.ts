import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket as UdpSocket } from 'node:dgram';
import type { Server, Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { waitingStreamsMax } from '../../../links/index.ts';
import type { Namespace } from '../../../machine/index.ts';
import { pathOf } from '../tools.ts';
import type { SocketRequest } from './socketMain.ts';

const program = fileURLToPath(
  new URL('../../../../../../dist/apps/runner/drivers/container/network/socketMain.js', import.meta.url),
);

/** Gives the runner sockets of another network namespace, which a thread of Node cannot enter. Undefined: it has failed. */
export class SocketProcess {
  readonly #namespace: Namespace;
  readonly #waiting = new Map<number, (handle: unknown) => void>();
  #child: ChildProcess | undefined;
  #lastId = 0;

  constructor(namespace: Namespace) {
    this.#namespace = namespace;
  }

  listen(host: string, port: number): Promise<Server | undefined> {
    return this.#request({ kind: 'listen', host, port });
  }

  bindUdp(host: string, port: number): Promise<UdpSocket | undefined> {
    return this.#request({ kind: 'udp', host, port });
  }

  async connect(host: string, port: number, source?: string): Promise<Socket | undefined> {
    const socket = await this.#request<Socket>({ kind: 'connect', host, port, source });
    return socket?.setNoDelay().on('error', () => socket.destroy());
  }

  #request<Handle>(request: Omit<SocketRequest, 'id'>): Promise<Handle | undefined> {
    if (this.#waiting.size >= waitingStreamsMax) return Promise.resolve(undefined);

    const id = ++this.#lastId;
    return new Promise((resolve) => {
      this.#waiting.set(id, (handle) => resolve(handle as Handle | undefined));
      this.#child ??= this.#start();
      this.#child.send?.({ ...request, id });
    });
  }

  #start(): ChildProcess {
    const words = [`--net=${this.#namespace.path}`, process.execPath, '--max-semi-space-size=1', program];
    const child = spawn(pathOf('nsenter'), words, { detached: true, stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });

    const onEnd = (): void => {
      if (this.#child !== child) return;

      this.#child = undefined;
      for (const id of this.#waiting.keys()) this.#answer(id, undefined);
    };

    child.on('message', (id, handle) => this.#answer(id as number, handle));
    return child.on('error', onEnd).once('exit', onEnd);
  }

  #answer(id: number, handle: unknown): void {
    this.#waiting.get(id)?.(handle);
    this.#waiting.delete(id);
  }
}
