import { IntMap, must } from '../../../foundation/base/index.ts';
import { runShrinkFactor } from '../limits.ts';
import { type Destination, type Pending, renewTimeout } from '../pending.ts';
import type { Run } from '../runs/run.ts';
import type { Runs } from '../runs/runs.ts';
import type { Reply } from '../storePort.ts';
import { OrderedCalls } from './orderedCalls.ts';

/** The services of the router that the queues need. */
export interface OrderedCallsHost {
  readonly runs: Pick<Runs, 'arePossible' | 'choose' | 'begin'>;
  nowMs(): number;
  atTurnEnd(run: () => void): void;
  readonly destinationOf: (pending: Pending) => Destination;
  send(pending: Pending, destination: Destination): void;
  /** Refuses a call that was not started. */
  drop(pending: Pending): void;
}

/** The queues of all orders that have calls in flight or waiting. */
export class OrderedCallQueues {
  readonly #host: OrderedCallsHost;
  readonly #queues = new IntMap<OrderedCalls>();
  #due: OrderedCalls[] = [];

  constructor(host: OrderedCallsHost) {
    this.#host = host;
  }

  isIdle(order: number): boolean {
    return !this.#queues.has(order);
  }

  /** Adds a call at the end of its order. */
  add(pending: Pending): void {
    const { connectionOrder: order, isOrderedByKey } = pending.call;
    let calls = this.#queues.get(order);
    if (calls === undefined) {
      calls = new OrderedCalls(order);
      this.#queues.set(order, calls);
    }

    calls.add(pending);
    // The rest of a pipeline follows in this turn, and may form a run with this call.
    if (!calls.hasCallsInFlight && !isOrderedByKey && this.#host.runs.arePossible) this.#startAtTurnEnd(calls);
    else this.#startReady(calls);
  }

  /** A call that was started has ended. */
  finish(pending: Pending, end: Reply['kind']): void {
    const calls = this.#queueOf(pending);
    calls.finish(pending);
    calls.runCallsMax++;

    if (calls.waiting.length > 0) {
      if (end === 'done') calls.answeredMs = this.#host.nowMs();
      // The write may still be executed, and then after these. Eventual writes were acknowledged, so they go on.
      if (end === 'unknown') this.#drop(calls, ({ call }) => !call.isOrderedByKey && !call.isAcknowledged);
      if (end !== 'done') this.#dropLate(calls);
    }

    this.#startReady(calls);
  }

  /** Starts the latest calls in flight of one order again, because they were not executed. */
  restart(unsent: readonly Pending[]): void {
    const calls = this.#queueOf(unsent[0]!);
    calls.takeBack(unsent);
    this.#startAtTurnEnd(calls);
  }

  /** The ranges of cells have changed: calls that wait for their cell may go. */
  startAll(): void {
    for (const calls of [...this.#queues.values()]) this.#startReady(calls);
  }

  /** Refuses the calls whose timeout has passed. Those behind a call whose caller still waits go on waiting too. */
  expire(): void {
    for (const calls of [...this.#queues.values()]) {
      if (calls.waiting.length === 0 || calls.hasAwaitedCall) continue;
      this.#dropLate(calls);
      this.#startReady(calls);
    }
  }

  #queueOf({ call }: Pending): OrderedCalls {
    return must(this.#queues.get(call.connectionOrder), 'TX-8: a call ended that was not started');
  }

  #startAtTurnEnd(calls: OrderedCalls): void {
    if (calls.phase !== 'idle') return;

    calls.phase = 'due';
    if (this.#due.length === 0) this.#host.atTurnEnd(() => this.#startDue());
    this.#due.push(calls);
  }

  #startDue(): void {
    const due = this.#due;
    this.#due = [];
    for (const calls of due) {
      calls.phase = 'idle';
      this.#startReady(calls);
    }
  }

  #startReady(calls: OrderedCalls): void {
    if (calls.phase !== 'idle') return;

    calls.phase = 'starting';
    let mayGoOn = true;
    while (mayGoOn && calls.waiting.length > 0) mayGoOn = this.#startNext(calls);
    calls.phase = 'idle';

    if (!calls.hasCallsInFlight && calls.waiting.length === 0) this.#queues.delete(calls.order);
  }

  /** False if the first waiting call cannot start yet. */
  #startNext(calls: OrderedCalls): boolean {
    const { runs, destinationOf } = this.#host;
    const run = calls.hasCallsInFlight ? undefined : runs.choose(calls, destinationOf);
    if (run !== undefined) {
      this.#beginRun(calls, run);
      return true;
    }

    const next = calls.waiting[0]!;
    const destination = destinationOf(next);
    if (destination === 'none yet' || !calls.tryStart(destination)) return false;

    renewTimeout(next, calls.answeredMs);
    this.#host.send(next, destination);
    return true;
  }

  #beginRun(calls: OrderedCalls, run: Run): void {
    calls.startRun(run.calls.length);
    this.#host.runs.begin(run, (unanswered) => {
      calls.runCallsMax = Math.floor(run.calls.length / runShrinkFactor);
      this.restart(unanswered);
      this.#dropLate(calls);
    });
  }

  #dropLate(calls: OrderedCalls): void {
    const nowMs = this.#host.nowMs();
    this.#drop(calls, (pending) => {
      renewTimeout(pending, calls.answeredMs);
      return pending.deadlineMs <= nowMs;
    });
  }

  #drop(calls: OrderedCalls, isDropped: (pending: Pending) => boolean): void {
    for (const pending of calls.remove(isDropped)) this.#host.drop(pending);
  }
}
