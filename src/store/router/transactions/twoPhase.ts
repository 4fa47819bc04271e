import { keyAfter, type Range } from '../../../foundation/base/index.ts';
import type { Answer, Command, TransactionName } from '../../command/index.ts';
import { decisionPauseMs, finishPatienceMs } from '../limits.ts';
import { FanOut, type TransactionsHost } from './fanOut.ts';
import type { Outcome, Outcomes } from './outcomes.ts';

/**
 * Transactions over several cells that only this peer can decide: plain two-phase commit, as a baseline that blocks.
 * The votes are the same as usual. Then the decision is logged in one cell, that of the first key: the transaction is
 * committed if that cell has logged it, and only then. The participants wait for this peer, however long it is gone.
 * After a restart it has lost its memory and looks there. A transaction that is not committed there by then never will
 * be (TX-19).
 */
export class TwoPhase {
  readonly #host: TransactionsHost;
  readonly #outcomes: Outcomes;
  /** Undecided transactions of this generation of the peer. */
  readonly #open = new Set<string>();

  constructor(host: TransactionsHost, outcomes: Outcomes) {
    this.#host = host;
    this.#outcomes = outcomes;
  }

  /** From now on only the caller of this method is responsible for the transaction. */
  begin({ id }: TransactionName): void {
    this.#open.add(id);
  }

  /** The transaction is decided, or its coordinator has given up. */
  end({ id }: TransactionName): void {
    this.#open.delete(id);
  }

  /**
   * All participants have voted yes: logs the decision, and retries until that succeeds, because no other peer can do
   * it.
   */
  decide(name: TransactionName, version: number, then: () => void): void {
    this.#ask(name, settling(name, version), (answers) => {
      if (answers === undefined) return this.#host.after(decisionPauseMs, () => this.decide(name, version, then));
      this.end(name);
      then();
    });
  }

  /**
   * Finishes a transaction that is overdue, or whose outcome is requested: aborts it if it is undecided, and reports
   * the outcome.
   */
  finish(name: TransactionName, then: (outcome: Outcome) => void = () => undefined): void {
    if (this.#open.has(name.id)) return then('unknown');
    // A decision of an earlier generation may still be in flight: the one that is logged first counts.
    this.#ask(name, settling(name, 0), (settled) => {
      if (settled === undefined) return then('unknown');
      const inquire = (pieces: readonly Range[]): Command => ({ kind: 'inquire', name, pieces });
      this.#ask(name, inquire, (answers) => {
        const [vote] = answers ?? [];
        if (vote?.kind !== 'voted') return then('unknown');
        const isCommitted = vote.vote === 'committed';
        this.#outcomes.onOutcome(name, isCommitted ? vote.version : 0);
        then(isCommitted ? 'committed' : vote.vote === 'closed' ? 'forgotten' : 'aborted');
      });
    });
  }

  /** Sends a command to the cell of the first key. */
  #ask(
    { participants }: TransactionName,
    make: (pieces: readonly Range[]) => Command,
    then: (answers: readonly Answer[] | undefined) => void,
  ): void {
    const { from } = participants[0]!;
    new FanOut(this.#host, make, this.#host.nowMs + finishPatienceMs, then).begin([{ from, to: keyAfter(from) }]);
  }
}

function settling({ id }: TransactionName, version: number): (pieces: readonly Range[]) => Command {
  return ([within]) => ({ kind: 'settle', within: within!, outcomes: [{ id, version }] });
}
