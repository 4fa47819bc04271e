import type { Recipient } from '../../../foundation/component/index.ts';
import {
  type Answer,
  type Command,
  coordinatorOf,
  footprintOfWork,
  isScript,
  type TransactionName,
} from '../../command/index.ts';
import { needsStaging, type ScriptRunner } from '../../state/index.ts';
import { inStoreEpoch, type PreparationHost } from '../contention/preparation.ts';
import { Turns } from '../contention/turns.ts';
import type { Pending } from '../pending.ts';
import { SpanningScripts } from '../scripts/spanningScripts.ts';
import type { Reply, ReplyBody } from '../storePort.ts';
import { Coordinator } from './coordinator.ts';
import type { TransactionsHost } from './fanOut.ts';
import { GroupCommit } from './groupCommit.ts';
import { type Outcome, Outcomes } from './outcomes.ts';
import { type CopyRequest, StagedCopy } from './stagedCopy.ts';
import { TwoPhase } from './twoPhase.ts';

/** The transactions over several cells that this peer coordinates, and abandoned ones that it finishes. */
export class Transactions {
  readonly #host: TransactionsHost;
  readonly #spanningHost: PreparationHost;
  readonly outcomes: Outcomes;
  readonly #groupCommit: GroupCommit;
  readonly #twoPhase: TwoPhase;
  readonly #scripts: SpanningScripts;
  readonly #turns: Turns;

  /** `ask` of `spanningHost` takes commands over several cells too. */
  constructor(host: TransactionsHost, spanningHost: PreparationHost, runner: ScriptRunner) {
    this.#spanningHost = spanningHost;
    this.#scripts = new SpanningScripts(spanningHost, runner);
    this.#host = host;
    this.#turns = new Turns(host);
    this.outcomes = new Outcomes(host);
    this.#groupCommit = new GroupCommit(host, this.outcomes);
    this.#twoPhase = new TwoPhase(host, this.outcomes);
  }

  /** Executes a call over several cells. */
  begin({ call, command, deadlineMs }: Pending, done: (reply: ReplyBody) => void): void {
    const { storeEpoch } = call;
    if (isScript(call.command)) return this.#scripts.add(call.command, deadlineMs, storeEpoch, done);
    const twoPhase = call.commit === 'twoPhase' ? this.#twoPhase : undefined;
    const options = { deadlineMs, storeEpoch, bytes: command.length, twoPhase, turns: this.#turns };
    const onReply = (reply: ReplyBody): void => {
      if (reply.kind !== 'done' || reply.answer !== needsStaging) done(reply);
      else new StagedCopy(inStoreEpoch(this.#spanningHost, storeEpoch), call.command as CopyRequest, done).begin();
    };

    new Coordinator(this.#host, this.outcomes, this.#groupCommit, options, onReply).begin(call.command);
  }

  /** A part of a transaction waits for a lock of another coordinator. */
  isKept(part: Command & { readonly kind: 'prepare' }): void {
    this.#groupCommit.contested(footprintOfWork(part).writes);
  }

  /** Finishes transactions that are undecided for longer than a living coordinator needs. */
  overdue(names: readonly TransactionName[]): void {
    for (const name of names) this.#finish(name);
  }

  /** With two-phase commit only the coordinator knows the outcome. */
  #finish(name: TransactionName, then: (outcome: Outcome) => void = () => undefined): void {
    const coordinator = coordinatorOf(name);
    if (coordinator === undefined) this.outcomes.finish(name, then);
    else if (coordinator === this.#host.address) this.#twoPhase.finish(name, then);
    else then('unknown');
  }

  /**
   * Passes a reply on. If it says that the operation was a vote, the outcome of that transaction is returned instead.
   */
  resolve(reply: Reply, to: Recipient<Reply>): void {
    const vote = reply.kind === 'done' && reply.answer.kind === 'outcome' ? reply.answer.answer : undefined;
    if (vote?.kind !== 'voted') return to.tell(reply);
    const { tag } = reply;
    this.#finish(vote.name, (outcome) => {
      if (outcome === 'unknown')
        to.tell({
          kind: 'refused',
          tag,
          reason: 'the outcome is not known yet, because a cell of the transaction is unavailable. Ask again later',
        });
      else to.tell({ kind: 'done', tag, answer: outcomeOf(outcome) });
    });
  }
}

function outcomeOf(outcome: Exclude<Outcome, 'unknown'>): Answer {
  const states = { committed: 'executed', aborted: 'never', forgotten: 'forgotten' } as const;
  return { kind: 'outcome', state: states[outcome], answer: undefined };
}
