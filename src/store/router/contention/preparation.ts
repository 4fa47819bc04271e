import type { Answer, Command } from '../../command/index.ts';
import { tryPauseMs } from '../limits.ts';
import type { Reply, ReplyBody } from '../storePort.ts';
import type { TransactionsHost } from '../transactions/fanOut.ts';

export type PreparationHost = Pick<
  TransactionsHost,
  'level' | 'nowMs' | 'logMs' | 'after' | 'fraction' | 'newId' | 'ask'
>;

/** Returns a host whose calls all carry the epoch (TX-33). */
export function inStoreEpoch(host: PreparationHost, storeEpoch: number | undefined): PreparationHost {
  return {
    get level() {
      return host.level;
    },
    get nowMs() {
      return host.nowMs;
    },
    get logMs() {
      return host.logMs;
    },
    after: (delayMs, run) => host.after(delayMs, run),
    fraction: () => host.fraction(),
    newId: () => host.newId(),
    ask: (command, deadlineMs, then) => host.ask(command, deadlineMs, then, storeEpoch),
  };
}

/** The steps of a call before its commit. After any failure in them the call counts as not executed. */
export class Preparation {
  readonly #host: PreparationHost;
  readonly #deadlineMs: number;
  readonly #onFailure: (reply: ReplyBody | 'late') => void;

  constructor(host: PreparationHost, deadlineMs: number, onFailure: (reply: ReplyBody | 'late') => void) {
    this.#host = host;
    this.#deadlineMs = deadlineMs;
    this.#onFailure = onFailure;
  }

  pause(then: () => void): void {
    if (this.#host.nowMs >= this.#deadlineMs) return this.#onFailure('late');
    this.#host.after(tryPauseMs * (0.5 + this.#host.fraction()), then);
  }

  askAll(commands: readonly Command[], then: (answers: readonly Answer[]) => void): void {
    if (this.#host.nowMs >= this.#deadlineMs) return this.#onFailure('late');
    if (commands.length === 0) return then([]);

    const answers: Answer[] = [];
    let left = commands.length;
    let failure: Reply | undefined;
    for (const [i, command] of commands.entries()) {
      this.#host.ask(command, this.#deadlineMs, (reply) => {
        if (reply.kind === 'done' && reply.answer.kind !== 'error') answers[i] = reply.answer;
        else failure = reply;
        if (--left > 0) return;

        if (failure === undefined) then(answers);
        else this.#onFailure(failure.kind === 'unknown' ? 'late' : failure);
      });
    }
  }
}
