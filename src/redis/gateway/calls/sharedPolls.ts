import { encode, keyOfBytes } from '../../../foundation/base/index.ts';
import { type Command, command as commandSchema } from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import { pollsMax } from '../limits.ts';

type OnReply = (reply: Reply) => void;

/**
 * The requests for changes that wait at this peer. Equal requests share one call to the store: its answer depends only
 * on the range and the position. So a change costs its leader one answer for each peer, however many clients watch it.
 */
export class SharedPolls {
  readonly #call: (command: Command, timeoutMs: number, onReply: OnReply) => void;
  readonly #waiting = new Map<string, OnReply[]>();
  #count = 0;

  constructor(call: (command: Command, timeoutMs: number, onReply: OnReply) => void) {
    this.#call = call;
  }

  get hasRoom(): boolean {
    return this.#count < pollsMax;
  }

  add(command: Command, timeoutMs: number, onReply: OnReply): void {
    this.#count++;
    const name = `${timeoutMs} ${keyOfBytes(encode(commandSchema, command))}`;
    const others = this.#waiting.get(name);
    if (others !== undefined) {
      others.push(onReply);
      return;
    }

    const all = [onReply];
    this.#waiting.set(name, all);
    this.#call(command, timeoutMs, (reply) => {
      this.#waiting.delete(name);
      this.#count -= all.length;
      for (const one of all) one(reply);
    });
  }
}
