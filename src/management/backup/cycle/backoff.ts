import { assert } from '../../../foundation/base/index.ts';
import { retryMs, retryMsMax } from './limits.ts';

type Work = () => Promise<unknown>;

/** The outcome of work that is retried with doubling pauses. It has no timer: the loop of its owner asks again. */
export class Backoff {
  /** Why the last attempt has failed; undefined after a success. */
  problem: string | undefined;
  /** The attempt that `start` has begun, until its end. */
  running: Promise<void> | undefined;
  readonly #firstMs: number;
  readonly #longestMs: number;
  #goal: string | undefined;
  #failures = 0;
  #retryAtMs = Number.NEGATIVE_INFINITY;

  constructor(firstMs = retryMs, longestMs = retryMsMax) {
    assert(longestMs <= retryMsMax, 'BACKUP-12: a failed backup is tried again within 15 minutes');
    this.#firstMs = firstMs;
    this.#longestMs = longestMs;
  }

  get isPausing(): boolean {
    return performance.now() < this.#retryAtMs;
  }

  /** Runs `work`, unless the pause after a failure still lasts. Never rejects. An abort is no failure. */
  async attempt(signal: AbortSignal, work: Work): Promise<void> {
    if (this.isPausing) return;

    try {
      await work();
      this.reset();
    } catch (error) {
      if (!signal.aborted) this.fail((error as Error).message);
    }
  }

  /**
   * Begins an attempt in the background, unless one runs or the pause lasts. Another `goal` ends the pause. `onFailure`
   * must not reject.
   */
  start(goal: string, signal: AbortSignal, work: Work, onFailure?: (problem: string) => unknown): void {
    if (this.running !== undefined) return;

    if (goal !== this.#goal) this.reset();
    this.#goal = goal;
    if (this.isPausing) return;

    this.running = this.attempt(signal, work).then(async () => {
      if (this.problem !== undefined && !signal.aborted) await onFailure?.(this.problem);
      this.running = undefined;
    });
  }

  /** Begins the next pause. */
  fail(problem: string): void {
    this.problem = problem;
    this.#retryAtMs = performance.now() + Math.min(this.#longestMs, this.#firstMs * 2 ** this.#failures);
    this.#failures++;
  }

  reset(): void {
    this.problem = undefined;
    this.#failures = 0;
    this.#retryAtMs = Number.NEGATIVE_INFINITY;
  }
}
