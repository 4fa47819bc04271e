import { setTimeout as delay } from 'node:timers/promises';
import type { Phase, Result, StoreError } from 'selfman/client';
import type { WebSocket } from 'ws';
import type { Board } from './board.ts';
import { heartbeatMs, pendingMax, silenceMsMax } from './browser/limits.ts';
import { Drag, Unavailable } from './drag.ts';
import { type Edit, type Request, request, type Update } from './protocol.ts';

const shapesMax = 2_000;
/** A browser that leaves more than this unread is disconnected. A full board is smaller. */
const unreadBytesMax = 64 * 1024 * 1024;
const retryMs = 200;

/** The connection of one browser. Its edits are stored one after the other, in their order. */
export class Session {
  readonly #socket: WebSocket;
  readonly #board: Board;
  #queue: Promise<void> = Promise.resolve();
  #queued = 0;
  /** The drag in progress, and whether its transaction has stored the drop. */
  #drag: { readonly drag: Drag; isStored: boolean } | undefined;

  constructor(socket: WebSocket, board: Board, phase: Phase) {
    this.#socket = socket;
    this.#board = board;
    const listener = (update: Update): void => this.#send(update);
    const silence = setTimeout(() => socket.terminate(), silenceMsMax);
    const beat = (): void => {
      socket.ping();
      this.#send({ kind: 'heartbeat', isEditable: phase.current === 'solid' });
    };
    const heartbeat = setInterval(beat, heartbeatMs);
    socket.on('pong', () => silence.refresh());
    socket.on('message', (data) => this.#receive(String(data)));
    socket.on('close', () => {
      clearInterval(heartbeat);
      clearTimeout(silence);
      board.listeners.delete(listener);
      // A lost connection releases the lock.
      this.#drag?.drag.end();
    });
    board.listen(listener);
  }

  get #isOpen(): boolean {
    return this.#socket.readyState === this.#socket.OPEN;
  }

  #receive(text: string): void {
    let message: Request;
    try {
      message = request.parse(JSON.parse(text));
    } catch {
      return this.#socket.close(1008, 'invalid message');
    }
    const current = this.#drag;
    if (message.kind === 'drag') {
      if (current !== undefined) current.drag.at = message.at;
      return;
    }
    const isItsDrop = message.kind === 'drop' && message.id === current?.drag.id;
    current?.drag.end(isItsDrop && message.kind === 'drop' ? message.at : undefined);
    this.#drag = undefined;
    if (message.kind === 'grab') return this.#grab(new Drag(this.#board, message.id, message.name));
    const edit = message;
    this.#enqueue(async () => {
      const error = isItsDrop && current?.isStored ? undefined : await this.#store(edit);
      this.#send({ kind: 'done', number: edit.number, error });
    });
  }

  #grab(drag: Drag): void {
    const current = { drag, isStored: false };
    this.#drag = current;
    this.#enqueue(async () => {
      try {
        // If the store fails during the drag, the drop is stored like any other edit.
        const result = await drag.run();
        current.isStored = result.ok && result.value;
      } catch (error) {
        if (!(error instanceof Unavailable)) throw error;
        this.#send({ kind: 'refused', id: drag.id, error: error.message });
      }
    });
  }

  #enqueue(task: () => Promise<void>): void {
    // Each edit may follow a grab.
    if (++this.#queued > 2 * pendingMax + 1) return this.#socket.close(1008, 'too many edits');
    this.#queue = this.#queue
      .then(() => (this.#isOpen ? task() : undefined))
      .catch((error) => {
        console.error(error);
        this.#socket.terminate();
      })
      .finally(() => this.#queued--);
  }

  /** Repeats an edit until its outcome is known. Returns the reason if it is refused. */
  async #store(edit: Edit): Promise<string | undefined> {
    if (edit.kind === 'add' && this.#board.size >= shapesMax) return `A canvas holds at most ${shapesMax} shapes.`;
    while (this.#isOpen) {
      const result = await this.#write(edit);
      if (result.ok) return undefined;
      if (result.error.kind === 'reserved') return 'Another person is moving this shape.';
      if (result.error.kind === 'invalid') return result.error.message;
      await delay(retryMs);
    }
    return 'The connection has ended.';
  }

  #write(edit: Edit): Promise<Result<unknown, StoreError>> {
    const { shapeStore } = this.#board;
    if (edit.kind === 'add') return shapeStore.put([edit.shape.id], edit.shape, { when: 'absent' });
    if (edit.kind === 'remove') return shapeStore.delete([edit.id]);
    return shapeStore.transact(async (tx) => {
      const shape = await tx.get([edit.id]);
      if (shape !== undefined) tx.put([edit.id], { ...shape, at: edit.at });
    });
  }

  #send(update: Update): void {
    if (this.#socket.bufferedAmount > unreadBytesMax) this.#socket.terminate();
    else this.#socket.send(JSON.stringify(update));
  }
}
