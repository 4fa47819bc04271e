import type { Range } from '../../../foundation/base/index.ts';
import type { Answer, TransactionName } from '../../command/index.ts';
import { finishPatienceMs, forgetWaitMs, settleWaitMs, settleWaitMsMax } from '../limits.ts';
import { FanOut, type TransactionsHost } from './fanOut.ts';
import { OutcomeBatcher } from './outcomeBatcher.ts';

/** The outcome of a transaction. Forgotten: it is too old. Unknown: some cell cannot be asked now. */
export type Outcome = 'committed' | 'aborted' | 'forgotten' | 'unknown';

/**
 * The outcome to deliver: a committed transaction has a version, an aborted one has 0. `isAcknowledged`: the caller was
 * told.
 */
interface Settled {
  readonly id: string;
  readonly pieces: readonly Range[];
  readonly version: number;
  readonly isAcknowledged: boolean;
}

/**
 * Finds out the outcome of transactions, and delivers it to all participants. The coordinator may be gone: any peer can
 * do this, and several at once, because the votes are in the logs, and missing votes are cancelled first (TX-11).
 */
export class Outcomes {
  readonly #host: TransactionsHost;
  /** The callbacks for each transaction that is being finished. */
  readonly #finishing = new Map<string, ((outcome: Outcome) => void)[]>();
  readonly #settling: OutcomeBatcher<Settled>;
  readonly #forgetting: OutcomeBatcher<Settled>;

  constructor(host: TransactionsHost) {
    this.#host = host;
    this.#settling = new OutcomeBatcher<Settled>(host, {
      waitMs: settleWaitMs,
      busyWaitMs: settleWaitMsMax,
      make: (outcomes, within) => ({ kind: 'settle', outcomes, within }),
      // If a cell was not reached, it has the transaction finished when it becomes overdue there.
      done: (settled, isHeard) => {
        if (!isHeard || settled.version === 0) return;
        host.reach('commit/6 settled everywhere');
        this.#forgetting.add(settled);
      },
    });
    this.#forgetting = new OutcomeBatcher<Settled>(host, {
      waitMs: forgetWaitMs,
      busyWaitMs: forgetWaitMs,
      make: (over, within) => ({ kind: 'forget', over, within }),
      done: () => undefined,
    });
  }

  finish(name: TransactionName, then: (outcome: Outcome) => void = () => undefined): void {
    const waiting = this.#finishing.get(name.id);
    if (waiting !== undefined) {
      waiting.push(then);
      return;
    }

    this.#finishing.set(name.id, [then]);
    const deadlineMs = this.#host.nowMs + finishPatienceMs;
    const inquire = (pieces: readonly Range[]) => ({ kind: 'inquire', name, pieces }) as const;
    new FanOut(this.#host, inquire, deadlineMs, (answers) => {
      const { outcome, version } = decide(answers);
      const tell = this.#finishing.get(name.id) ?? [];
      this.#finishing.delete(name.id);
      if (outcome === 'committed' || outcome === 'aborted') this.onOutcome(name, version);
      for (const one of tell) one(outcome);
    }).begin(name.participants);
  }

  /** Delivers all waiting outcomes at once, because other transactions need the keys. */
  hurry(): void {
    this.#settling.hurry();
  }

  /** All participants voted yes, and the caller was told. */
  committed(name: TransactionName, version: number): void {
    this.#settle(name, name.participants, version, true);
  }

  /** The outcome that another peer, or this one, has found out: the version if it is committed, else 0. */
  onOutcome(name: TransactionName, version: number): void {
    this.#settle(name, name.participants, version, false);
  }

  /** Some participant voted no. Only these pieces voted yes, so only they need the outcome. */
  aborted(name: TransactionName, pieces: readonly Range[]): void {
    this.#settle(name, pieces, 0, false);
  }

  /**
   * Delivers the outcome to all cells that hold the pieces, and lets them delete records that are not needed any more.
   */
  #settle({ id }: TransactionName, pieces: readonly Range[], version: number, isAcknowledged: boolean): void {
    this.#settling.add({ id, pieces, version, isAcknowledged: isAcknowledged });
  }
}

function decide(answers: readonly Answer[] | undefined): { outcome: Outcome; version: number } {
  const votes = (answers ?? []).filter((one) => one.kind === 'voted');
  // If the transaction is committed in any cell, all participants voted yes, though some may have deleted the record.
  const committed = votes.find(({ vote }) => vote === 'committed');
  if (committed !== undefined) return { outcome: 'committed', version: committed.version };

  if (votes.length === 0 || votes.length !== answers?.length || votes.some(({ vote }) => vote === 'busy')) {
    return { outcome: 'unknown', version: 0 };
  }

  if (votes.every(({ vote }) => vote === 'yes')) {
    return { outcome: 'committed', version: votes.reduce((highest, { version }) => Math.max(highest, version), 0) };
  }

  return { outcome: votes.every(({ vote }) => vote === 'closed') ? 'forgotten' : 'aborted', version: 0 };
}
