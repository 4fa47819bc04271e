import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { RedisReply } from '../../redis/resp/index.ts';
import { exchange, type Words } from './redisConnection.ts';

/** Sends the commands of concurrent callers together, so that they share one round trip. */
export class SharedExchange {
  readonly #socket: Socket;
  #next: { readonly commands: Words[]; readonly replies: Promise<readonly RedisReply[]> } | undefined;
  /** Settles when the last exchange has ended. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  async ask(commands: readonly Words[]): Promise<readonly RedisReply[]> {
    if (this.#next === undefined) {
      const all: Words[] = [];
      this.#next = { commands: all, replies: this.#sendAfter(this.#last, all) };
      this.#last = Promise.allSettled([this.#next.replies]);
    }
    const at = this.#next.commands.length;
    for (const words of commands) this.#next.commands.push(words);
    return (await this.#next.replies).slice(at, at + commands.length);
  }

  async #sendAfter(earlier: Promise<unknown>, commands: readonly Words[]): Promise<readonly RedisReply[]> {
    await earlier;
    await nextTurn();
    this.#next = undefined;
    return exchange(this.#socket, commands);
  }
}
