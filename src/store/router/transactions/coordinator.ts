import type { Key } from '../../../foundation/base/index.ts';
import type { Answer, Command, Work } from '../../command/index.ts';
import { type MultiCellCommand, planMultiCell, problemOf } from '../../state/index.ts';
import { Preparation } from '../contention/preparation.ts';
import { ReservedKeys } from '../contention/reservedKeys.ts';
import type { Turns } from '../contention/turns.ts';
import { freeReadsMax, tryPauseMs, tryPauseMsMax, unorderedTriesMax } from '../limits.ts';
import type { Obstruction, ReplyBody } from '../storePort.ts';
import { Commit, type CommitVerdict } from './commit.ts';
import { ConsistentRead, type ReadVerdict } from './consistentRead.ts';
import type { TransactionsHost } from './fanOut.ts';
import type { GroupCommit } from './groupCommit.ts';
import type { Outcomes } from './outcomes.ts';
import { planByCell } from './splitByCell.ts';
import { mayStage } from './stagedCopy.ts';
import type { TwoPhase } from './twoPhase.ts';

const inTheWay = 'other transactions kept the keys locked for too long. The command was not executed: try again later';
const indivisible =
  'a command inside MULTI has keys in several cells. Nothing was executed: send that command outside of MULTI';

interface CoordinatorOptions {
  readonly deadlineMs: number;
  readonly storeEpoch: number | undefined;
  /** The length of the command in bytes. */
  readonly bytes: number;
  /** Set if only this peer decides the transaction. */
  readonly twoPhase: TwoPhase | undefined;
  readonly turns: Turns;
}

/** The state of a command such as LMOVE, whose keys have changed between its read and its write. */
interface Contention {
  /** The keys of its turn. */
  readonly keys: readonly Key[];
  readonly reserved: ReservedKeys;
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
  #contention: Contention | undefined;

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
    const multiCellCommand = planMultiCell(command, this.#host.level, (to) => mayStage(this.#host, to));
    if (multiCellCommand === undefined) return this.#refuse(indivisible, 'apart');
    const problem = problemOf(multiCellCommand.work, this.#host.level);
    if (problem !== undefined) return this.#answer(problem);
    this.#try(multiCellCommand);
  }

  #try(multiCellCommand: MultiCellCommand): void {
    const { isRead } = multiCellCommand;
    const work = this.#workOf(multiCellCommand);
    const cellPlan = planByCell(work, this.#host.spans);
    if (cellPlan === 'indivisible') return this.#refuse(indivisible, 'apart');

    const { deadlineMs, storeEpoch, bytes, twoPhase } = this.#options;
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
    if (isFirst && this.#groupCommit.take({ work, cellPlan, deadlineMs, storeEpoch, bytes, told })) return;

    const options = { work, cellPlan, deadlineMs, storeEpoch, isOrdered, twoPhase };
    new Commit(this.#host, this.#outcomes, options, told).begin();
  }

  #workOf({ work, isRead }: MultiCellCommand): Work {
    if (isRead || this.#contention === undefined) return work;

    return { ...work, commands: [...work.commands, ...this.#contention.reserved.renewals] };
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
        return this.#onConflict(multiCellCommand);
      case 'busy':
        return this.#retry(multiCellCommand);
      case 'failed':
        return this.#answer(verdict.error);
      case 'refused':
        return this.#end(verdict);
      case 'unknown':
        // A read-only command has no outcome to resolve.
        if (multiCellCommand.isRead) return this.#refuse(inTheWay);
        return this.#end({ kind: 'unknown', operation: verdict.operation });
    }
  }

  /** TX-31: steady writers of its keys would make a command fail forever, so it takes a turn, and then reserves them. */
  #onConflict(failed: MultiCellCommand): void {
    const next = failed.conflict();
    if (!('work' in next)) return this.#answer(next);

    const keys = failed.work.checks.map(({ key }) => key);
    const beginAgain = (): void => {
      this.#tries = 0;
      this.#tryInTime(next);
    };

    if (this.#contention !== undefined) return this.#contention.reserved.reserve(keys, beginAgain);

    this.#contention = { keys, reserved: this.#newReservedKeys() };
    this.#options.turns.take(keys, beginAgain);
  }

  #newReservedKeys(): ReservedKeys {
    const onFailure = (reply: ReplyBody | 'late'): void =>
      reply === 'late' ? this.#refuse(inTheWay) : this.#end(reply);
    const preparation = new Preparation(this.#host, this.#options.deadlineMs, onFailure);

    return new ReservedKeys(this.#host, preparation, 'a command over several cells');
  }

  #tryInTime(multiCellCommand: MultiCellCommand): void {
    if (this.#host.nowMs < this.#options.deadlineMs) this.#try(multiCellCommand);
    else this.#refuse(inTheWay);
  }

  /** The last attempt was not executed and never will be, so a new one is safe. */
  #retry(multiCellCommand: MultiCellCommand): void {
    const pauseMs = Math.min(tryPauseMsMax, tryPauseMs * 2 ** (this.#tries - 1)) * (0.5 + this.#host.fraction());
    if (this.#host.nowMs + pauseMs >= this.#options.deadlineMs) return this.#refuse(inTheWay);
    this.#host.after(pauseMs, () => this.#try(multiCellCommand));
  }

  #goOn(next: Answer | MultiCellCommand): void {
    if (!('work' in next)) this.#answer(next);
    else if (next.isRead) this.#retry(next);
    else this.#tryInTime(next);
  }

  #refuse(reason: string, blockedBy?: Obstruction): void {
    this.#end(blockedBy === undefined ? { kind: 'refused', reason } : { kind: 'refused', reason, blockedBy });
  }

  #answer(answer: Answer): void {
    this.#end({ kind: 'done', answer });
  }

  #end(reply: ReplyBody): void {
    if (this.#contention !== undefined) {
      this.#contention.reserved.release();
      this.#options.turns.end(this.#contention.keys);
    }

    this.#done(reply);
  }
}
