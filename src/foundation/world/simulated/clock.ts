import type { Random } from '../../base/index.ts';
import type { Clock } from '../index.ts';

/** Wall clock time at the start of a universe. */
const epochMs = 1_700_000_000_000;

/**
 * The clocks of a host. They drift, the wall clock jumps, and the monotonic clock stops while the host is suspended.
 */
export class SimulatedClock implements Clock {
  readonly #nowMs: () => number;
  readonly #random: Random;
  #sinceMs = 0;
  #wallAtMs = epochMs;
  #monotonicAtMs: number;
  #rate = 1;
  #isAsleep = false;
  /** Whether the host was ever suspended, and whether its wall clock was ever set. */
  hasSlept = false;
  wasSet = false;

  constructor(nowMs: () => number, random: Random) {
    this.#nowMs = nowMs;
    this.#random = random;
    this.#monotonicAtMs = this.#origin();
  }

  wallMs(): number {
    return Math.floor(this.#wallAtMs + (this.#nowMs() - this.#sinceMs) * this.#rate);
  }

  monotonicMs(): number {
    return this.#monotonicAtMs + (this.#isAsleep ? 0 : (this.#nowMs() - this.#sinceMs) * this.#rate);
  }

  /** The true time in which this clock advances by `durationMs`. */
  trueMs(durationMs: number): number {
    return durationMs / this.#rate;
  }

  /** Sets the drift: the clock gains this number of milliseconds per second, or loses them if negative. */
  setDrift(msPerSecond: number): void {
    this.#rebase();
    this.#rate = 1 + msPerSecond / 1000;
  }

  /** Sets the wall clock forwards, or backwards if negative. */
  jump(byMs: number): void {
    this.wasSet = true;
    this.#rebase();
    this.#wallAtMs += byMs;
  }

  setAsleep(isAsleep: boolean): void {
    this.#rebase();
    this.#isAsleep = isAsleep;
    this.hasSlept ||= isAsleep;
  }

  /** A new process has another origin of monotonic time. */
  restart(): void {
    this.#rebase();
    this.#isAsleep = false;
    this.#monotonicAtMs = this.#origin();
  }

  #origin(): number {
    return this.#random.below(1_000_000);
  }

  #rebase(): void {
    const monotonicMs = this.monotonicMs();
    const now = this.#nowMs();
    this.#wallAtMs += (now - this.#sinceMs) * this.#rate;
    this.#monotonicAtMs = monotonicMs;
    this.#sinceMs = now;
  }
}
