import { assert, type Range } from '../../../foundation/base/index.ts';
import {
  type Answer,
  hasSuccessChecks,
  type OperationId,
  type SimpleAnswer,
  type TransactionName,
  twoPhaseId,
  type Work,
} from '../../command/index.ts';
import { hasMoved } from '../pending.ts';
import type { Obstruction, Reply } from '../storePort.ts';
import type { TransactionsHost } from './fanOut.ts';
import type { Outcomes } from './outcomes.ts';
import { type CellPlan, divide, join, type Part, type PlacedAnswer } from './splitByCell.ts';
import type { TwoPhase } from './twoPhase.ts';

type Voted = Answer & { readonly kind: 'voted' };

/** The result of one attempt. After `busy`, `refused` and `failed` nothing was executed, and nothing will be. */
export type CommitVerdict =
  | { readonly kind: 'committed'; readonly answers: readonly SimpleAnswer[]; readonly version: number }
  | { readonly kind: 'conflict' | 'busy' }
  | { readonly kind: 'refused'; readonly reason: string; readonly blockedBy?: Obstruction | undefined }
  /** TX-32: a change would fail. */
  | { readonly kind: 'failed'; readonly error: Answer }
  | { readonly kind: 'unknown'; readonly operation: OperationId };

interface CommitOptions {
  readonly work: Work;
  readonly cellPlan: CellPlan;
  readonly deadlineMs: number;
  readonly storeEpoch: number | undefined;
  /**
   * Asks one participant after the other, in key order, and lets each wait for its locks. The order prevents deadlocks.
   */
  readonly isOrdered: boolean;
  /** Set if only this peer decides the transaction. */
  readonly twoPhase: TwoPhase | undefined;
  /** If several transactions that write the same keys are committed as a group: the number of commands of each. */
  readonly steps?: readonly number[];
  /** The commands are separate ones of pipelines. */
  readonly isRun?: boolean;
}

/**
 * One attempt to execute a transaction over several cells. Each cell is asked to prepare its part, and logs its vote.
 * The transaction is committed when all votes are yes and chosen. That is not logged anywhere else, and any peer can
 * find it out from the votes.
 */
export class Commit {
  readonly #host: TransactionsHost;
  readonly #outcomes: Outcomes;
  readonly #options: CommitOptions;
  readonly #then: (verdict: CommitVerdict) => void;
  readonly #name: TransactionName;
  readonly #votes: { readonly part: Part; readonly vote: Voted }[] = [];
  readonly #failures: CommitVerdict[] = [];
  /** Parts that are still to be asked, one after the other. */
  #later: Part[] = [];
  #open = 0;

  constructor(
    host: TransactionsHost,
    outcomes: Outcomes,
    options: CommitOptions,
    then: (verdict: CommitVerdict) => void,
  ) {
    this.#host = host;
    this.#outcomes = outcomes;
    this.#options = options;
    this.#then = then;

    const drawn = host.newId();
    const id = options.twoPhase === undefined ? drawn : twoPhaseId(host.address, drawn);
    this.#name = { id, beganMs: host.logMs, participants: options.cellPlan.participants };
  }

  begin(): void {
    const { isOrdered, twoPhase } = this.#options;
    const { parts } = this.#options.cellPlan;
    twoPhase?.begin(this.#name);
    this.#open++;
    if (isOrdered) this.#later = [...parts];
    else for (const part of parts) this.#prepare(part);
    this.#host.reach('commit/1 begun');
    this.#close();
  }

  #prepare(part: Part): void {
    const { pieces, checks, ranges } = part;
    this.#open++;

    const commands = part.commands.map(({ command }) => command);
    const { isOrdered: waits, isRun } = this.#options;
    const how = isRun ? { waits, steps: [], isRun } : { waits, steps: this.#stepsOf(part) };
    const request = { kind: 'prepare', name: this.#name, pieces, checks, ranges, commands, how } as const;
    const onReply = (reply: Reply): void => {
      this.#take(part, reply);
      this.#close();
    };
    this.#host.ask(request, this.#options.deadlineMs, onReply, this.#options.storeEpoch);
  }

  /** The number of commands in a part that belong to each transaction of the group. */
  #stepsOf({ commands }: Part): readonly number[] {
    const { steps = [] } = this.#options;
    const counts = steps.map(() => 0);
    if (steps.length > 0) for (const { place } of commands) counts[this.#stepOf(place)]!++;
    return counts;
  }

  /**
   * The index of the transaction to which the command at that place belongs. Its version is higher than that of the
   * group by this number.
   */
  #stepOf(place: number): number {
    let end = 0;
    return Math.max(
      0,
      (this.#options.steps ?? []).findIndex((count) => (end += count) > place),
    );
  }

  #take(part: Part, reply: Reply): void {
    if (hasMoved(reply)) return this.#divideAgain(part);
    if (reply.kind === 'unknown') {
      this.#failures.push({ kind: 'unknown', operation: reply.operation });
      return;
    }

    if (reply.kind === 'refused') {
      this.#failures.push(reply);
      return;
    }

    const { answer } = reply;
    if (answer.kind === 'voted' && answer.vote === 'yes') {
      assert(answer.answers.length === part.commands.length, 'TX-9: a vote of yes was cast under another name');
      this.#votes.push({ part, vote: answer });
    } else if (answer.kind === 'voted') {
      if (answer.vote === 'closed') this.#host.hear(answer.version);
      this.#failures.push({ kind: answer.vote === 'no' ? 'conflict' : 'busy' });
    } else if (answer.kind === 'error' && answer.problem !== 'tooLarge' && hasSuccessChecks(this.#options.work)) {
      this.#failures.push({ kind: 'failed', error: answer });
    } else if (answer.kind === 'error') {
      this.#failures.push({ kind: 'refused', reason: answer.text, blockedBy: 'apart' });
    } else this.#failures.push({ kind: 'refused', reason: 'a cell did not vote' });
  }

  /** The cell was split and did not vote: asks its parts instead. */
  #divideAgain(part: Part): void {
    const [first] = part.pieces;
    const last = part.pieces.at(-1);
    const spans = first && last ? this.#host.spans({ from: first.from, to: last.to }) : undefined;
    const parts = spans === undefined ? undefined : divide(part, spans);

    if (parts === undefined || parts.length < 2) {
      this.#failures.push({ kind: 'busy' });
      return;
    }

    if (this.#options.isOrdered) this.#later.unshift(...parts);
    else for (const one of parts) this.#prepare(one);
  }

  #close(): void {
    this.#open--;
    if (this.#open > 0) return;
    if (this.#failures.length > 0) return this.#abort(this.#failures.sort((a, b) => rankOf(a) - rankOf(b))[0]!);
    const next = this.#later.shift();
    if (next === undefined) this.#commit();
    else this.#prepare(next);
  }

  #commit(): void {
    assert(this.#isAgreed(), 'TX-9: a transaction is committed although a participant did not vote yes');
    let version = 0;
    for (const { vote } of this.#votes) version = Math.max(version, vote.version);
    const { twoPhase } = this.#options;
    if (twoPhase === undefined) this.#committed(version);
    else twoPhase.decide(this.#name, version, () => this.#committed(version));
  }

  #committed(version: number): void {
    this.#host.reach('commit/3 decided');
    this.#then({ kind: 'committed', answers: this.#joined(version), version });
    this.#host.reach('commit/4 answered');
    this.#outcomes.committed(this.#name, version);
  }

  #abort(failure: CommitVerdict): void {
    this.#then(failure);
    // An unknown vote may be yes, now or later, so another peer has to cancel it.
    const { twoPhase } = this.#options;
    twoPhase?.end(this.#name);
    if (this.#failures.some(({ kind }) => kind === 'unknown')) return (twoPhase ?? this.#outcomes).finish(this.#name);

    const locked = this.#agreed();
    if (locked.length > 0) this.#outcomes.aborted(this.#name, locked.sort(byBeginning));
  }

  #agreed(): Range[] {
    return this.#votes.flatMap(({ part }) => part.pieces);
  }

  #isAgreed(): boolean {
    const { participants } = this.#name;
    // Fast path: usually each participant is one cell, which voted for exactly that range.
    const isOne = (one: Range): boolean => this.#votes.some(({ part }) => part.pieces[0] === one);
    return participants.every(isOne) || covers(this.#agreed(), participants);
  }

  #joined(version: number): SimpleAnswer[] {
    const placed: PlacedAnswer[][] = this.#options.work.commands.map(() => []);
    for (const { part, vote } of this.#votes) {
      for (let i = 0; i < part.commands.length; i++) {
        const { place, command } = part.commands[i]!;
        const step = this.#stepOf(place);
        placed[place]!.push({ place, command, answer: asOf(vote.answers[i]!, vote.version + step, version + step) });
      }
    }
    return this.#options.work.commands.map((command, place) => join(command, placed[place]!));
  }
}

/** Ranks the results: a failed check overrides all others, and any refusal overrides an unknown vote. */
function rankOf({ kind }: CommitVerdict): number {
  return ['conflict', 'busy', 'failed', 'refused', 'unknown'].indexOf(kind);
}

/** Written values have the version of the transaction, not that of the vote. */
function asOf(answer: SimpleAnswer, vote: number, version: number): SimpleAnswer {
  if (!('version' in answer) || answer.version !== vote) return answer;
  return answer.kind === 'ok' ? { kind: 'ok', version } : { ...answer, version };
}

function covers(pieces: readonly Range[], whole: readonly Range[]): boolean {
  const inOrder = [...pieces].sort(byBeginning);
  return whole.every(({ from, to }) => {
    let at = from;
    for (const piece of inOrder) {
      if (piece.from > at) continue;
      if (piece.to === undefined) return true;
      if (piece.to > at) at = piece.to;
    }
    return to !== undefined && at >= to;
  });
}

function byBeginning(a: Range, b: Range): number {
  return a.from < b.from ? -1 : 1;
}
