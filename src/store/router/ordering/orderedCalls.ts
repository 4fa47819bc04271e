import { isSimple } from '../../command/index.ts';
import { callsPerWriteMax, loggedAnswerBytesMax, runCommandsMax } from '../limits.ts';
import { type Destination, markUnsent, type Pending } from '../pending.ts';
import { isAlike, KeyUses, keysOf } from './keyUses.ts';

/**
 * The unfinished calls of one order: those in flight, and those that wait for them. Calls are in flight together only if
 * one cell keeps their order, or as a run (TX-8).
 */
export class OrderedCalls {
  readonly order: number;
  waiting: Pending[] = [];
  /** `starting`: waiting calls are being started. `due`: that happens at the end of the turn. */
  phase: 'idle' | 'starting' | 'due' = 'idle';
  /** When a call was last answered while others waited. */
  answeredMs = Number.NEGATIVE_INFINITY;
  /** The most calls in the next run. It falls when a run fails, and grows with each answer. */
  runCallsMax = runCommandsMax;
  readonly #open: Pending[] = [];
  /** Set from the first call on that is ordered by key and differs from those in flight. */
  #keyUses: KeyUses | undefined;
  /** The number of calls that change data, in flight or waiting. */
  #writes = 0;

  constructor(order: number) {
    this.order = order;
  }

  get hasCallsInFlight(): boolean {
    return this.#open.length > 0;
  }

  /** Eventual writes are answered already, and stay in flight much longer than callers wait. */
  get hasAwaitedCall(): boolean {
    return this.#open.some(({ call }) => !call.isAcknowledged);
  }

  add(pending: Pending): void {
    this.waiting.push(pending);
    if (!pending.isRead) this.#writes++;
  }

  /** Starts the first waiting call, if it may be sent to that destination beside those in flight. */
  tryStart(destination: Destination): boolean {
    const next = this.waiting[0]!;
    if (this.#followsIntoLog(next, destination)) {
      next.isRead = false;
      next.isLoggedRead = true;
    }

    if (!this.#admits(next, destination)) return false;

    // `pop` keeps the memory of the array for the next call.
    if (this.waiting.length === 1) this.waiting.pop();
    else this.waiting.shift();
    this.#enter(next, destination);
    return true;
  }

  /** Starts the first waiting calls as a run. */
  startRun(count: number): void {
    for (const pending of this.waiting.splice(0, count)) this.#enter(pending, 'many cells');
  }

  /** A call that was started has ended. */
  finish(pending: Pending): void {
    this.#leave(pending);
    if (!pending.isRead && !pending.isLoggedRead) this.#writes--;
  }

  /** The latest calls in flight were not executed, and wait again. */
  takeBack(calls: readonly Pending[]): void {
    for (const pending of calls) {
      this.#leave(pending);
      markUnsent(pending);
    }
    this.waiting = [...calls, ...this.waiting];
  }

  /** Removes and returns some of the waiting calls. */
  remove(isRemoved: (pending: Pending) => boolean): readonly Pending[] {
    const removed = this.waiting.filter(isRemoved);
    this.waiting = this.waiting.filter((pending) => !isRemoved(pending));
    this.#writes -= removed.filter(({ isRead }) => !isRead).length;
    return removed;
  }

  /** Every replica executes a read in the log. That is cheaper than two round trips, unless writes are rare. */
  #followsIntoLog(next: Pending, destination: Destination): boolean {
    const first = this.#open[0];
    if (!next.isRead || first === undefined || first.isRead || next.call.isOrderedByKey) return false;
    if (this.#keyUses !== undefined || !isAlike(first, false, destination)) return false;
    if (this.#open.length * (next.call.meanAnswerBytes ?? 0) > loggedAnswerBytesMax) return false;
    return this.#open.length + this.waiting.length <= this.#writes * callsPerWriteMax && fitsLog(next);
  }

  #admits(next: Pending, destination: Destination): boolean {
    const first = this.#open[0];
    if (first === undefined) return true;
    if (this.#keyUses === undefined && isAlike(first, next.isRead, destination)) return true;
    if (!next.call.isOrderedByKey) return false;

    this.#keyUses ??= new KeyUses(this.#open);
    return this.#keyUses.admits(next, destination);
  }

  #enter(pending: Pending, destination: Destination): void {
    pending.destination = destination;
    pending.slot = this.#open.length;
    this.#open.push(pending);
    this.#keyUses?.add(pending);
  }

  #leave(pending: Pending): void {
    const last = this.#open.pop()!;
    if (last !== pending) {
      this.#open[pending.slot] = last;
      last.slot = pending.slot;
    }

    if (this.#open.length === 0) this.#keyUses = undefined;
    else this.#keyUses?.remove(pending);
  }
}

/** Only a leader executes scripts, and ranges would cost each replica too much. */
function fitsLog(pending: Pending): boolean {
  const { command } = pending.call;
  return (isSimple(command) || command.kind === 'transaction') && keysOf(pending) !== undefined;
}
