import type { Answer, Command } from '../../command/index.ts';
import { type MultiCellCommand, planMultiCell, problemOf } from '../../state/index.ts';
import { freeReadsMax, tryPauseMs, tryPauseMsMax, unorderedTriesMax } from '../limits.ts';
import type { Obstruction, ReplyBody } from '../storePort.ts';
import { Commit, type CommitVerdict } from './commit.ts';
import { ConsistentRead, type ReadVerdict } from './consistentRead.ts';
import type { TransactionsHost } from './fanOut.ts';
import type { GroupCommit } from './groupCommit.ts';
import type { Outcomes } from './outcomes.ts';
import { planByCell } from './splitByCell.ts';
import type { TwoPhase } from './twoPhase.ts';

const inTheWay = 'other transactions kept the keys locked for too long. The command was not executed: try again later';
const indivisible =
  'a command inside MULTI has keys in several cells. Nothing was executed: send that command outside of MULTI';

interface CoordinatorOptions {
  readonly deadlineMs: number;
  /** The length of the command in bytes. */
  readonly bytes: number;
  /** Set if only this peer decides the transaction. */
  readonly twoPhase: TwoPhase | undefined;
}

/**
 * Executes one call over several cells: it repeats the attempt until it succeeds, a check fails, or the timeout has
 * passed.
 */
export class Coordinator {
  readonly #host: TransactionsHost;
  readonly #outcomes: Outcomes;
  readonly #groupCommit: GroupCommit;
  readonly #options: CoordinatorOptions;
  readonly #done: (reply: ReplyBody) => void;
  #tries = 0;

  constructor(
    host: TransactionsHost,
    outcomes: Outcomes,
    groupCommit: GroupCommit,
    options: CoordinatorOptions,
    done: (reply: ReplyBody) => void,
  ) {
    this.#host = host;
    this.#outcomes = outcomes;
    this.#groupCommit = groupCommit;
    this.#options = options;
    this.#done = done;
  }

  begin(command: Command): void {
    const multiCellCommand = planMultiCell(command, this.#host.level);
    if (multiCellCommand === undefined) return this.#refuse(indivisible, 'apart');
    const problem = problemOf(multiCellCommand.work);
    if (problem !== undefined) return this.#answer(problem);
    this.#try(multiCellCommand);
  }

  #try(multiCellCommand: MultiCellCommand): void {
    const { work, isRead } = multiCellCommand;
    const cellPlan = planByCell(work, this.#host.spans);
    if (cellPlan === 'indivisible') return this.#refuse(indivisible, 'apart');

    const { deadlineMs, bytes, twoPhase } = this.#options;
    const tries = ++this.#tries;
    // Missing information about the cells may still arrive.
    if (cellPlan === 'unknown') return this.#retry(multiCellCommand);

    if (isRead && tries <= freeReadsMax) {
      return new ConsistentRead(this.#host, { work, ...cellPlan }, deadlineMs, (verdict) =>
        this.#onRead(multiCellCommand, verdict),
      ).begin();
    }

    const isOrdered = tries - (isRead ? freeReadsMax : 0) > unorderedTriesMax;
    const told = (verdict: CommitVerdict): void => this.#onCommit(multiCellCommand, verdict);
    const isFirst = tries === 1 && !isRead && twoPhase === undefined;
    if (isFirst && this.#groupCommit.take({ work, cellPlan, deadlineMs, bytes, told })) return;

    const options = { work, cellPlan, deadlineMs, isOrdered, twoPhase };
    new Commit(this.#host, this.#outcomes, options, told).begin();
  }

  #onRead(multiCellCommand: MultiCellCommand, verdict: ReadVerdict): void {
    if (verdict === 'changed') return this.#retry(multiCellCommand);
    if (verdict === 'conflict') return this.#goOn(multiCellCommand.conflict());
    if ('reason' in verdict) return this.#refuse(verdict.reason);

    const next = multiCellCommand.answer(verdict, 0);
    const readsOn = 'work' in next && next.isRead && this.#host.nowMs < this.#options.deadlineMs;
    if (!readsOn) return this.#goOn(next);

    // A read that depends on this one is no new attempt.
    this.#tries--;
    this.#try(next);
  }

  #onCommit(multiCellCommand: MultiCellCommand, verdict: CommitVerdict): void {
    switch (verdict.kind) {
      case 'committed':
        return this.#goOn(multiCellCommand.answer(verdict.answers, verdict.version));
      case 'conflict':
        return this.#goOn(multiCellCommand.conflict());
      case 'busy':
        return this.#retry(multiCellCommand);
      case 'refused':
        return this.#done(verdict);
      case 'unknown':
        // A read-only command has no outcome to resolve.
        if (multiCellCommand.isRead) return this.#refuse(inTheWay);
        return this.#done({ kind: 'unknown', operation: verdict.operation });
    }
  }

  /** The last attempt was not executed and never will be, so a new one is safe. */
  #retry(multiCellCommand: MultiCellCommand): void {
    const pauseMs = Math.min(tryPauseMsMax, tryPauseMs * 2 ** (this.#tries - 1)) * (0.5 + this.#host.fraction());
    if (this.#host.nowMs + pauseMs >= this.#options.deadlineMs) return this.#refuse(inTheWay);
    this.#host.after(pauseMs, () => this.#try(multiCellCommand));
  }

  #goOn(next: Answer | MultiCellCommand): void {
    if ('work' in next) this.#retry(next);
    else this.#answer(next);
  }

  #refuse(reason: string, blockedBy?: Obstruction): void {
    this.#done(blockedBy === undefined ? { kind: 'refused', reason } : { kind: 'refused', reason, blockedBy });
  }

  #answer(answer: Answer): void {
    this.#done({ kind: 'done', answer });
  }
}
