import type { Clock } from '../../../foundation/world/index.ts';
import { leaseDriftMs, leaseMs, vouchesMax } from '../limits.ts';
import { type Moment, momentOf } from './lease.ts';

/** Everything that any caller was told before `sentAt`, a moment on this peer's clocks, is at or below the index. */
interface ConfirmedIndex {
  readonly sentAt: Moment;
  readonly index: number;
}

/**
 * The maximum age of what a member has applied. The member learns it from its own heartbeats: a leader that answers one
 * under a valid lease names an index, and everything that was answered before the heartbeat left is at or below it. So
 * the age is measured on this peer's own clocks, and other clocks do not matter (TX-18).
 */
export class StalenessBound {
  readonly #clock: Clock;
  /** Confirmed indices that are not applied yet, in order. */
  #waiting: ConfirmedIndex[] = [];
  #reached: ConfirmedIndex | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The leader confirmed the index, in its answer to a heartbeat that left after `sentAt`. */
  confirmed(sentAt: Moment, index: number): void {
    const last = this.#waiting.at(-1) ?? this.#reached;
    if (last !== undefined && sentAt.monotonicMs <= last.sentAt.monotonicMs) return;
    if (this.#waiting.length < vouchesMax) this.#waiting.push({ sentAt, index });
  }

  /** Whether the entries up to `applied` contain everything that was answered until `ageMaxMs` ago. */
  isWithin(ageMaxMs: number, applied: number): boolean {
    while (this.#waiting[0] !== undefined && this.#waiting[0].index <= applied) this.#reached = this.#waiting.shift();
    // A state that was fetched again may be an older one.
    if (this.#reached === undefined || this.#reached.index > applied) return false;
    return oldestMs(this.#reached.sentAt, momentOf(this.#clock)) <= ageMaxMs;
  }
}

/**
 * The longest time that may have passed: by the clock that ran further, plus the drift that leases allow for a slow
 * clock.
 */
function oldestMs(then: Moment, now: Moment): number {
  const elapsedMs = Math.max(now.monotonicMs - then.monotonicMs, now.wallMs - then.wallMs);
  return elapsedMs * (1 + leaseDriftMs / leaseMs);
}
