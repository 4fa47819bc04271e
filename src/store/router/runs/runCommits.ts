import { contestedMs, runAttemptsMax, runBytesMax, runCommandsMax, runPatienceMsMin, turnPauseMs } from '../limits.ts';
import { Commit, type CommitVerdict } from '../transactions/commit.ts';
import type { TransactionsHost } from '../transactions/fanOut.ts';
import type { Outcomes } from '../transactions/outcomes.ts';
import { planByCell } from '../transactions/splitByCell.ts';
import type { Run } from './run.ts';

type OnVerdict = (verdict: CommitVerdict) => void;

interface QueuedRun {
  readonly run: Run;
  readonly onVerdict: OnVerdict;
}

const notExecuted: CommitVerdict = { kind: 'busy' };

/**
 * Commits the runs that write. Two runs often share a key, so those over the same cells
 * have one transaction in flight at a time, and all that arrive meanwhile form the next.
 */
export class RunCommits {
  readonly #host: TransactionsHost;
  readonly #outcomes: Outcomes;
  /** By store epoch, cells and timeout. A queue exists while its transaction is in flight or about to begin. */
  readonly #queues = new Map<string, QueuedRun[]>();
  /** Until then other coordinators are expected to hold some keys, so the cells are asked in key order. */
  #contestedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(host: TransactionsHost, outcomes: Outcomes) {
    this.#host = host;
    this.#outcomes = outcomes;
  }

  add(run: Run, onVerdict: OnVerdict): void {
    const timeoutClass = Math.floor(Math.log2(run.deadlineMs - this.#host.nowMs));
    const name = `${run.storeEpoch} ${timeoutClass} ${run.cells.join(' ')}`;
    const queue = this.#queues.get(name);
    if (queue !== undefined) {
      queue.push({ run, onVerdict });
      return;
    }

    this.#queues.set(name, [{ run, onVerdict }]);
    this.#host.atTurnEnd(() => this.#commitNext(name));
  }

  get isContested(): boolean {
    return this.#host.nowMs < this.#contestedUntilMs;
  }

  #commitNext(name: string): void {
    const group = this.#takeGroup(this.#queues.get(name)!);
    if (group.length === 0) {
      this.#queues.delete(name);
      return;
    }

    this.#commit(group, 1, (verdict) => {
      tell(group, verdict);

      // The pause lets the votes of other coordinators take the locks.
      if (this.isContested) this.#host.after(turnPauseMs, () => this.#commitNext(name));
      else this.#commitNext(name);
    });
  }

  /** Removes as many runs as fit one transaction. */
  #takeGroup(queue: QueuedRun[]): QueuedRun[] {
    const { nowMs } = this.#host;
    const group: QueuedRun[] = [];
    let commands = 0;
    let bytes = 0;

    for (let next = queue[0]; next !== undefined; next = queue[0]) {
      commands += next.run.commands.length;
      bytes += next.run.bytes;
      if (group.length > 0 && (commands > runCommandsMax || bytes > runBytesMax)) break;

      queue.shift();
      if (next.run.deadlineMs - nowMs < runPatienceMsMin) next.onVerdict(notExecuted);
      else group.push(next);
    }

    return group;
  }

  #commit(group: readonly QueuedRun[], attempt: number, then: OnVerdict): void {
    const work = { checks: [], ranges: [], commands: group.flatMap(({ run }) => run.commands) };
    const cellPlan = planByCell(work, this.#host.spans);
    if (typeof cellPlan === 'string') return then(notExecuted);

    const isOrdered = this.isContested;
    const deadlineMs = Math.min(...group.map(({ run }) => run.deadlineMs));
    const onVerdict = (verdict: CommitVerdict): void => {
      // The outcome must reach the cells before the next calls, which would meet the locks.
      this.#outcomes.hurry();

      const { nowMs } = this.#host;
      const mayRetry = attempt < runAttemptsMax && deadlineMs - nowMs >= runPatienceMsMin;
      if (verdict.kind !== 'busy' || !mayRetry) return then(verdict);

      this.#contestedUntilMs = nowMs + contestedMs;
      this.#host.after(attempt * turnPauseMs, () => this.#commit(group, attempt + 1, then));
    };

    const { storeEpoch } = group[0]!.run;
    const options = { work, cellPlan, deadlineMs, storeEpoch, isOrdered, twoPhase: undefined, isRun: true };
    new Commit(this.#host, this.#outcomes, options, (verdict) =>
      this.#host.atTurnEnd(() => onVerdict(verdict)),
    ).begin();
  }
}

/** Gives each run the verdict, with the answers to its own commands. */
function tell(group: readonly QueuedRun[], verdict: CommitVerdict): void {
  let start = 0;
  for (const { run, onVerdict } of group) {
    const end = start + run.commands.length;
    onVerdict(verdict.kind === 'committed' ? { ...verdict, answers: verdict.answers.slice(start, end) } : verdict);
    start = end;
  }
}
