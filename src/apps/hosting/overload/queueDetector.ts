import { LatencySample } from './latencySample.ts';
import {
  busyRequestsMin,
  doubtResponses,
  firstCapacity,
  inTurnPartMin,
  lateInRowMin,
  leapFactor,
  queueFactor,
  queueMarginMs,
  roundResponses,
  slowestDecay,
  suspectFactor,
  suspectMarginMs,
  usualResponses,
} from './limits.ts';

/** A latency that may come from a queue in the instance. */
export interface Suspicion {
  readonly latencyMs: number;
  readonly usualMs: number;
}

/** Watches one kind of request for the signs of a queue: responses come in turn, and later the more are open. */
export class QueueDetector {
  unanswered = 0;
  responses = 0;
  usedMs = 0;
  /** The latency without a queue. */
  usualMs = 0;
  /** The instance has handled this many requests at once with the usual latency. */
  capacity = firstCapacity;
  /** The last response in turn was late: an early and unreliable sign of a queue. */
  isRising = false;
  #usualCount = 0;
  #lateInRow = 0;
  #slowestMs = 0;
  /** The usual latency before single responses have raised it, and the responses in turn since the last of them. */
  #doubt: { readonly usualMs: number; responses: number } | undefined;
  #round = new LatencySample();
  #leastAhead = Number.POSITIVE_INFINITY;

  /**
   * `ahead`: the unanswered requests when this one was sent. `awaited`: the responses since then. `isBusy`: its client
   * has enough open requests to be the cause of a queue.
   */
  add(latencyMs: number, ahead: number, awaited: number, isBusy: boolean): Suspicion | undefined {
    const isLeap = this.#slowestMs === 0 || latencyMs > leapFactor * this.#slowestMs + suspectMarginMs;
    const hasOvertaken = ahead >= busyRequestsMin && awaited < inTurnPartMin * Math.min(ahead, this.unanswered);
    this.#slowestMs = Math.max(latencyMs, this.usualMs, (hasOvertaken ? 1 : slowestDecay) * this.#slowestMs);

    // A queue delays every request. Without this, the slow ones of any mix would look like one.
    if (isBusy && (hasOvertaken || latencyMs <= this.usualMs + queueMarginMs)) this.#lateInRow = 0;
    else this.#lateInRow++;

    this.#followDoubt(latencyMs, ahead, isLeap || hasOvertaken);

    if (isLeap) this.#raise(latencyMs);
    else if (hasOvertaken) this.usualMs = Math.max(this.usualMs, latencyMs / inTurnPartMin);
    else if (ahead < this.capacity) this.#learn(latencyMs);
    else return this.#judge(latencyMs, ahead);

    return undefined;
  }

  /** Notes a response that a stall of the ingress has delayed. It must not become usual, or it would hide a queue. */
  skip(latencyMs: number): void {
    if (this.#slowestMs > 0) this.#slowestMs = Math.max(this.#slowestMs, latencyMs);
    this.isRising = true;
  }

  /** Takes a latency as usual, because no queue has caused it. */
  accept(latencyMs: number): void {
    this.#raise(latencyMs);
    this.#doubt = undefined;
  }

  #raise(latencyMs: number): void {
    this.usualMs = Math.max(this.usualMs, latencyMs);
    this.isRising = false;
  }

  /**
   * A stall of the instance looks like a leap, and new connections change the order of a queue. If that queue never
   * empties, the usual latency cannot be learned again, so the old one returns.
   */
  #followDoubt(latencyMs: number, ahead: number, isRaising: boolean): void {
    if (isRaising && this.usualMs > 0) this.#doubt ??= { usualMs: this.usualMs, responses: 0 };

    const doubt = this.#doubt;
    if (doubt === undefined) return;

    if (isRaising) doubt.responses = 0;
    else if (latencyMs <= queueFactor * doubt.usualMs + queueMarginMs) this.#doubt = undefined;
    else if (ahead >= busyRequestsMin) doubt.responses++;
    if (doubt.responses < doubtResponses) return;

    this.usualMs = doubt.usualMs;
    this.capacity = firstCapacity;
    this.#doubt = undefined;
  }

  #learn(latencyMs: number): void {
    this.#usualCount = Math.min(usualResponses, this.#usualCount + 1);
    this.usualMs += (latencyMs - this.usualMs) / this.#usualCount;
    this.isRising = false;
  }

  #judge(latencyMs: number, ahead: number): Suspicion | undefined {
    const { usualMs } = this;
    const timelyMs = queueFactor * usualMs + queueMarginMs;
    this.isRising = latencyMs > timelyMs;

    this.#round.add(latencyMs);
    this.#leastAhead = Math.min(this.#leastAhead, ahead);
    if (this.#round.count < roundResponses) return undefined;

    const { meanMs, errorMs } = this.#round;
    // Smaller steps would let the usual latency follow a queue that grows slowly.
    if (meanMs + errorMs <= timelyMs && this.#leastAhead >= 2 * this.capacity) this.capacity *= 2;

    this.#round = new LatencySample();
    this.#leastAhead = Number.POSITIVE_INFINITY;

    const isLate = meanMs - 2 * errorMs > suspectFactor * usualMs + suspectMarginMs;
    return isLate && this.#lateInRow >= lateInRowMin ? { latencyMs: meanMs, usualMs } : undefined;
  }
}
