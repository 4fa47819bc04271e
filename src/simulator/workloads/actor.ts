import type { Random } from '../../foundation/base/index.ts';
import type { Answer, Command, OperationId } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { resolveAttemptsMax, resolveEveryMs } from '../limits.ts';
import { exponential } from '../trials/distribution.ts';
import type { AskWay } from './embeddedClient.ts';

/** The operations that clients need from the system. */
export interface Subject {
  readonly nowMs: number;
  after(delayMs: number, run: () => void): void;
  /** Adds a line to the trace. */
  note(who: string, kind: string, text: () => string): void;
  /**
   * Sends a command to a running peer: to `via` if that one runs. `done` gets the reply, or 'lost' if the peer died
   * first. Returns the name of the peer, or undefined if none runs.
   */
  ask(
    command: Command,
    timeoutMs: number,
    done: (reply: Reply | 'lost') => void,
    via?: string,
    how?: AskWay,
  ): string | undefined;
}

export type Outcome = Extract<Answer, { readonly kind: 'outcome' }>;

/** Clients or operators that send commands to the system at random times, until they are stopped. */
export abstract class Actor<S extends Subject = Subject> {
  protected readonly subject: S;
  protected readonly random: Random;
  protected isRunning = false;
  /** Number of operations whose outcome is unknown and still being asked for. */
  unresolved = 0;

  constructor(subject: S, random: Random) {
    this.subject = subject;
    this.random = random;
  }

  /** Starts no new operations from now on. */
  stop(): void {
    this.isRunning = false;
  }

  /** Calls `then` after a delay, unless the actor has been stopped by then. */
  protected later(delayMs: number, then: () => void): void {
    this.subject.after(delayMs, () => {
      if (this.isRunning) then();
    });
  }

  /** Like `later`, with an exponentially distributed delay. */
  protected pause(meanMs: number, then: () => void): void {
    this.later(exponential(meanMs)(this.random), then);
  }

  /** Calls `then` with undefined if the outcome is unknown, or nothing was done: after `pauseMs` if no peer runs. */
  protected request(command: Command, timeoutMs: number, pauseMs: number, then: (answer?: Answer) => void): void {
    const via = this.subject.ask(command, timeoutMs, (reply) => then(answerIn(reply)));
    if (via === undefined) this.subject.after(pauseMs, () => then(undefined));
  }

  /** Asks until the outcome of an operation is known, as `SELFMAN OUTCOME` does. */
  protected resolve({ session, sequence }: OperationId, timeoutMs: number, then: (outcome: Outcome) => void): void {
    let attempts = 0;
    const done = (reply: Reply | 'lost'): void => {
      const answer = answerIn(reply);
      if (answer?.kind !== 'outcome' && ++attempts < resolveAttemptsMax) return this.subject.after(resolveEveryMs, ask);
      this.unresolved--;
      if (answer?.kind === 'outcome') then(answer);
    };

    const ask = (): void => {
      if (this.subject.ask({ kind: 'resolve', session, sequence }, timeoutMs, done) === undefined) done('lost');
    };

    this.unresolved++;
    this.subject.after(resolveEveryMs, ask);
  }
}

/** The answer in a reply. Undefined if the command was refused, or its outcome is unknown. */
export function answerIn(reply: Reply | 'lost'): Answer | undefined {
  return reply !== 'lost' && reply.kind === 'done' ? reply.answer : undefined;
}

/** The kind of a reply, for the trace. */
export function kindOf(reply: Reply | 'lost'): string {
  return reply === 'lost' ? reply : reply.kind;
}
