import { type ChildProcess, fork } from 'node:child_process';
import type { Socket } from 'node:net';
import { attempt } from '../base/index.ts';
import { forwarderProgram } from './programs.ts';
import { SocketSender } from './socketHandover.ts';

/** The process that copies the bytes between two other peers, outside the store's thread. It runs only on demand. */
export class ForwarderProcess {
  #running: { readonly child: ChildProcess; readonly sender: SocketSender<undefined> } | undefined;

  /** Accepts the preamble of `source`, and connects it to `target`. Both are closed if the process cannot start. */
  join(source: Socket, target: Socket): void {
    if (!this.#running?.child.connected) this.#running = attempt(start);

    if (this.#running !== undefined) void this.#running.sender.send([source, target], undefined);
    else for (const socket of [source, target]) socket.destroy();
  }

  stop(): void {
    if (this.#running?.child.connected) this.#running.child.disconnect();
  }
}

function start(): { readonly child: ChildProcess; readonly sender: SocketSender<undefined> } {
  const child = fork(forwarderProgram, [], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'], execArgv: [] });
  // The peers whose connections fail look for a path again, which starts another process.
  child.on('error', () => undefined);
  child.unref();
  return { child, sender: new SocketSender(child) };
}
