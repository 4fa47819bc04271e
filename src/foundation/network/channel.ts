import type { Socket } from 'node:net';
import { encode, parse } from '../base/index.ts';
import { awaitStep } from './connection.ts';
import { channelMessageBytesMax, channelQueueBytesMax, pendingMax, stepMsMax } from './limits.ts';
import { type ChannelMessage, channelMessage, type Query, type Reply } from './protocol/index.ts';

const lengthBytes = 4;

export const refused: Reply = { kind: 'refused' };

/** An authenticated connection on which two peers exchange heartbeats and arrange streams. */
export class Channel {
  readonly socket: Socket;
  readonly #queries = new Map<number, (reply: Reply) => void>();
  #unread: Buffer = Buffer.alloc(0);
  #lastQuery = 0;
  /** Gets all messages but replies. */
  onMessage: (message: ChannelMessage) => void = () => undefined;

  constructor(socket: Socket) {
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => this.#onData(chunk)).resume();
    socket.once('close', () => {
      for (const done of this.#queries.values()) done(refused);
    });
  }

  /** Waits for the first message. `handle` runs before any further one is delivered. */
  first<T>(handle: (message: ChannelMessage) => T): Promise<T> {
    return awaitStep<T>(this.socket, stepMsMax, (done) => {
      this.onMessage = (message) => done(handle(message));
    });
  }

  send(message: ChannelMessage): void {
    if (this.socket.writableLength > channelQueueBytesMax) return this.close();

    const body = encode(channelMessage, message);
    const length = Buffer.alloc(lengthBytes);
    length.writeUInt32LE(body.length);
    this.socket.write(Buffer.concat([length, body]));
  }

  /** Resolves with `refused` also if no reply arrives in time. */
  query(query: Query): Promise<Reply> {
    if (this.#queries.size >= pendingMax || this.socket.destroyed) return Promise.resolve(refused);

    const id = ++this.#lastQuery;
    return new Promise((resolve) => {
      const done = (reply: Reply): void => {
        clearTimeout(timeout);
        this.#queries.delete(id);
        resolve(reply);
      };
      const timeout = setTimeout(done, stepMsMax, refused);
      this.#queries.set(id, done);
      this.send({ kind: 'query', id, query });
    });
  }

  close(): void {
    this.socket.destroy();
  }

  #onData(chunk: Buffer): void {
    this.#unread = Buffer.concat([this.#unread, chunk]);

    while (this.#unread.length >= lengthBytes && !this.socket.destroyed) {
      const end = lengthBytes + this.#unread.readUInt32LE();
      if (end > channelMessageBytesMax) return this.close();
      if (end > this.#unread.length) return;

      const message = parse(channelMessage, this.#unread, lengthBytes, end);
      this.#unread = this.#unread.subarray(end);
      // A later version may send messages that this one does not know.
      if (!message.ok) continue;

      if (message.value.kind === 'reply') this.#queries.get(message.value.id)?.(message.value.reply);
      else this.onMessage(message.value);
    }
  }
}
