import { randomBytes } from 'node:crypto';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { changeIdBytes, mustWaitFor, outcomeIsOpen } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { messageLengthMax, pendingChangesMax, pendingKeptMs, pendingListKeptMs, pendingRenewalMs } from './limits.ts';
import { cancellationOf, isPending, type PendingChange, putPendingChanges } from './pendingChanges.ts';

export interface TurnRequest extends Pick<PendingChange, 'kind' | 'by' | 'step'> {
  readonly app: string;
  /** From a client that repeats its request while it must wait. It keeps its place between those. */
  readonly id?: string | undefined;
}

/** The place of one change in the list of its application, while this peer works on it. */
export class Turn {
  readonly id: string;
  readonly #root: Root;
  readonly #request: TurnRequest;
  readonly #cancellation = new AbortController();
  #step: PendingChange['step'];
  #isListed = false;

  constructor(root: Root, request: TurnRequest) {
    this.id = request.id ?? randomBytes(changeIdBytes).toString('hex');
    this.#root = root;
    this.#request = request;
    this.#step = request.step;
  }

  /** Aborts when the change is cancelled. */
  get signal(): AbortSignal {
    return this.#cancellation.signal;
  }

  /** Lists the change until `work` has ended. While older peers run, changes have no order. */
  async during<T>(work: () => Promise<Result<T, string>>): Promise<Result<T, string>> {
    this.#isListed = await reachesLevel(this.#root, levelFor.workflows);
    const entered = await this.#store();
    if (!entered.ok) return entered;

    const timer = setInterval(() => void this.#store(), pendingRenewalMs);
    const done = await work().finally(() => clearInterval(timer));
    if (!done.ok && this.signal.aborted && !done.error.startsWith(outcomeIsOpen)) return failure(this.signal.reason);

    const comesAgain = !done.ok && done.error.startsWith(mustWaitFor) && this.#request.id !== undefined;
    if (!comesAgain) await this.#store(endOf(done));
    return done;
  }

  async setStep(step: PendingChange['step']): Promise<void> {
    if (step === this.#step) return;

    this.#step = step;
    await this.#store();
  }

  /** Adds or renews its entry. Fails if the change is cancelled, or has no room. */
  async #store(end?: PendingChange['end']): Promise<Result<undefined, string>> {
    if (!this.#isListed) return success(undefined);

    const record = systemRecords.pendingChanges.at(this.#request.app);
    const stored = await this.#root.records.transact(async (tx) => {
      const all = this.#withOwnEntry((await tx.get(record)) ?? [], end);
      if (all !== undefined) putPendingChanges(tx, this.#request.app, all);

      return all;
    });
    if (!stored.ok) return failure(unreachable);
    if (stored.value === undefined) return failure(`${pendingChangesMax} changes of ${this.#request.app} wait already`);

    const cancellation = cancellationOf(stored.value, this.id);
    if (cancellation === undefined) return success(undefined);

    this.#cancellation.abort(cancellation);
    return failure(cancellation);
  }

  /** The oldest entry that is no longer pending makes room. Returns undefined if there is none. */
  #withOwnEntry(all: readonly PendingChange[], end: PendingChange['end']): readonly PendingChange[] | undefined {
    const { kind, by } = this.#request;
    const nowMs = Date.now();
    const own = all.find(({ id }) => id === this.id);
    const first = { id: this.id, kind, by, beganMs: nowMs };
    const next = {
      ...first,
      ...own,
      step: this.#step,
      renewedMs: nowMs,
      end: own?.end ?? end,
    };
    if (own !== undefined) return all.map((one) => (one === own ? next : one));

    const kept = all.filter((one) => nowMs - one.renewedMs < (isOver(one) ? pendingKeptMs : pendingListKeptMs));
    const dropped = kept.length < pendingChangesMax ? undefined : kept.find((one) => !isPending(one, nowMs));
    const others = kept.filter((one) => one !== dropped);
    return others.length < pendingChangesMax ? [...others, next] : undefined;
  }
}

/** The peer of a cancelled change may not know that yet. */
function isOver({ end }: PendingChange): boolean {
  return end !== undefined && end.state !== 'cancelled';
}

function endOf(done: Result<unknown, string>): PendingChange['end'] {
  return done.ok ? { state: 'done' } : { state: 'failed', problem: done.error.slice(0, messageLengthMax) };
}
