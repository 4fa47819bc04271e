import { levelFor } from '../../../foundation/base/index.ts';
import type { SimpleAnswer } from '../../command/index.ts';
import type { OrderedCalls } from '../ordering/orderedCalls.ts';
import { type Destination, type Pending, renewTimeout, unknownReply } from '../pending.ts';
import type { Routes } from '../routing/routes.ts';
import type { ReplyBody } from '../storePort.ts';
import type { TransactionsHost } from '../transactions/fanOut.ts';
import type { Outcomes } from '../transactions/outcomes.ts';
import { readRun } from './readRun.ts';
import { answersOfCalls, type Run } from './run.ts';
import { RunBuilder } from './runBuilder.ts';
import { RunCommits } from './runCommits.ts';

type Replier = (pending: Pending, reply: ReplyBody) => void;
/** Takes the last calls of a run, which were not executed and never will be. */
type Restart = (unanswered: readonly Pending[]) => void;

/**
 * Executes pipelines over several cells without a round trip at each change of cell. A run is only a shortcut: the calls
 * of one that fails start again, in shorter runs and at last alone (TX-27).
 */
export class Runs {
  readonly #host: TransactionsHost;
  readonly #routes: Routes;
  readonly #commits: RunCommits;
  readonly #reply: Replier;

  constructor(host: TransactionsHost, routes: Routes, outcomes: Outcomes, reply: Replier) {
    this.#host = host;
    this.#routes = routes;
    this.#commits = new RunCommits(host, outcomes);
    this.#reply = reply;
  }

  get arePossible(): boolean {
    return this.#routes.count > 1 && this.#host.level >= levelFor.runs;
  }

  /** The run that the first waiting calls form, if any. */
  choose(calls: OrderedCalls, destinationOf: (pending: Pending) => Destination): Run | undefined {
    const count = Math.min(calls.waiting.length, calls.runCallsMax);
    if (count < 2 || !this.arePossible) return undefined;

    const builder = new RunBuilder(this.#routes, this.#host.nowMs);
    for (let index = 0; index < count; index++) {
      const pending = calls.waiting[index]!;
      renewTimeout(pending, calls.answeredMs);
      if (!builder.add(pending, destinationOf(pending))) break;
    }

    return builder.build(this.#commits.isContested);
  }

  begin(run: Run, restart: Restart): void {
    if (run.isRead) return readRun(this.#host, run, (answers) => this.#answer(run, answers, 0, restart));

    this.#commits.add(run, (verdict) => {
      if (verdict.kind === 'committed') return this.#answer(run, verdict.answers, verdict.version, restart);
      if (verdict.kind !== 'unknown') return restart(run.calls);
      for (const pending of run.calls) this.#reply(pending, unknownReply(pending, verdict.operation));
    });
  }

  #answer(run: Run, answers: readonly SimpleAnswer[], version: number, restart: Restart): void {
    const whole = answersOfCalls(run, answers, version);
    if (whole.length < run.calls.length) restart(run.calls.slice(whole.length));
    for (const [index, answer] of whole.entries()) this.#reply(run.calls[index]!, { kind: 'done', answer });
  }
}
