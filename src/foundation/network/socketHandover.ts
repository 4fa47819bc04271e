import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { ignoreErrors } from './connection.ts';
import { pendingMax, stepMsMax } from './limits.ts';

/** `socket` carries one socket. `handover` follows after the parent has closed its own descriptors of all of them. */
export type HandoverMessage<Note> =
  | { readonly kind: 'socket'; readonly id: number }
  | { readonly kind: 'handover'; readonly id: number; readonly count: number; readonly note: Note };

/**
 * Passes sockets to a child process, with a note. Node's own handover lets the parent read and discard bytes for a
 * moment after the child has the socket. So the child leaves it alone until a second message (NET-4).
 */
export class SocketSender<Note> {
  readonly #child: ChildProcess;
  /** Each ends the wait for one write. Node never calls back if the child ends. */
  readonly #writes = new Set<() => void>();
  #lastId = 0;
  #pending = 0;

  constructor(child: ChildProcess) {
    this.#child = child;
    child.once('exit', () => {
      for (const end of this.#writes) end();
    });
  }

  /** The sockets are closed in this process, whether or not they arrive. */
  async send(sockets: readonly Socket[], note: Note): Promise<void> {
    if (!this.#child.connected || this.#pending >= pendingMax) {
      for (const socket of sockets) socket.destroy();
      return;
    }

    const id = ++this.#lastId;
    this.#pending++;
    await Promise.all(sockets.map((socket) => this.#pass(socket, id)));
    this.#pending--;

    const handover: HandoverMessage<Note> = { kind: 'handover', id, count: sockets.length, note };
    if (this.#child.connected) this.#child.send(handover, () => undefined);
  }

  async #pass(socket: Socket, id: number): Promise<void> {
    // Otherwise the server that has accepted the socket cannot close before the child has closed it.
    Object.assign(socket, { server: null });
    // The other side need not wait for a child that hangs.
    const timeout = setTimeout(() => socket.end(), stepMsMax).unref();

    const close = postponeClosing(socket);
    await this.#write({ kind: 'socket', id }, socket);

    clearTimeout(timeout);
    close();
  }

  #write(message: HandoverMessage<Note>, socket: Socket): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.#writes.delete(end);
        resolve();
      };

      this.#writes.add(end);
      this.#child.send(message, socket, { keepOpen: true }, end);
    });
  }
}

/**
 * If a descriptor closes while its message waits in a full channel, Node drops the message. It then waits for the
 * acknowledgement forever, and holds back all later messages. So only the returned function closes it.
 */
function postponeClosing(socket: Socket): () => void {
  const destroy = socket._destroy.bind(socket);
  let finish: (() => void) | undefined;
  socket._destroy = (error, done) => {
    finish = () => destroy(error, done);
  };

  return () => {
    socket.destroy();
    finish?.();
  };
}

/** The child's side of `SocketSender`. */
export class SocketReceiver<Note> {
  readonly #take: (sockets: readonly Socket[], note: Note) => void;
  readonly #arrived = new Map<number, readonly Socket[]>();

  /** `take` gets no socket if one of them was closed on the way. */
  constructor(take: (sockets: readonly Socket[], note: Note) => void) {
    this.#take = take;
  }

  onMessage(message: HandoverMessage<Note>, socket: Socket | undefined): void {
    const sockets = this.#arrived.get(message.id) ?? [];
    if (message.kind === 'socket') {
      if (socket) this.#arrived.set(message.id, [...sockets, ignoreErrors(socket)]);
      return;
    }

    this.#arrived.delete(message.id);
    const isComplete = sockets.filter((one) => !one.destroyed).length === message.count;
    if (!isComplete) for (const one of sockets) one.destroy();
    this.#take(isComplete ? sockets : [], message.note);
  }
}
