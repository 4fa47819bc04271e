import type { Key } from '../../../foundation/base/index.ts';
import type { Command, SimpleCommand } from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import { registrationMs } from '../limits.ts';

/** A command that takes an element, and for which a client can block. */
export type Taking = SimpleCommand & { readonly kind: 'popFirst' | 'moveElement' };

/** Makes the commands by which a blocked client gets priority in the cells of its keys (TX-26). */
export class WaitRegistration {
  readonly #waiter: string;
  readonly #taking: Taking;
  readonly #untilMs: number;
  /** When the registration must be sent again. */
  renewMs = 0;

  /** `waiter` identifies the client across all peers. `untilMs`: its timeout. */
  constructor(waiter: string, taking: Taking, untilMs: number) {
    this.#waiter = waiter;
    this.#taking = taking;
    this.#untilMs = untilMs;
  }

  /** The commands that register the client for its keys. */
  renew(keys: readonly Key[], nowMs: number): Command[] {
    this.renewMs = nowMs + registrationMs / 2;
    return keys.map((key) => this.#wait(key, this.#leaseMs(nowMs)));
  }

  end(key: Key): Command {
    return this.#wait(key, 0);
  }

  /** Returns an attempt on a key on behalf of the client. `replyToTaking` extracts its result. */
  attempt(key: Key, taking: Taking, nowMs: number): Command {
    return { kind: 'transaction', checks: [], ranges: [], commands: [this.#wait(key, this.#leaseMs(nowMs)), taking] };
  }

  #leaseMs(nowMs: number): number {
    return Math.max(0, Math.min(registrationMs, this.#untilMs - nowMs));
  }

  #wait(key: Key, leaseMs: number): SimpleCommand {
    const taking = this.#taking;
    const [of, target] = taking.kind === 'popFirst' ? [taking.of, undefined] : (['list', taking.to] as const);
    return { kind: 'wait', key, of, waiter: this.#waiter, leaseMs, target };
  }
}

/**
 * Extracts the reply to the taking command from the reply to an attempt. The reply to a move between cells is not
 * wrapped.
 */
export function replyToTaking(reply: Reply): Reply {
  const answer = reply.kind === 'done' && reply.answer.kind === 'executed' ? reply.answer.answers[1] : undefined;
  return answer === undefined ? reply : { kind: 'done', tag: reply.tag, answer };
}
