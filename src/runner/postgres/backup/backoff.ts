/** The outcome of work that is retried with doubling pauses. */
export class Backoff {
  /** Why the last attempt has failed; undefined after a success. */
  problem: string | undefined;
  readonly #firstMs: number;
  readonly #longestMs: number;
  #failures = 0;
  #retryAtMs = 0;

  constructor(firstMs: number, longestMs: number) {
    this.#firstMs = firstMs;
    this.#longestMs = longestMs;
  }

  /** Runs `work`, unless the pause after a failure still lasts. Never rejects. An abort is no failure. */
  async attempt(signal: AbortSignal, work: () => Promise<unknown>): Promise<void> {
    if (performance.now() < this.#retryAtMs) return;

    try {
      await work();
      this.reset();
    } catch (error) {
      if (signal.aborted) return;
      this.problem = (error as Error).message;
      this.#retryAtMs = performance.now() + Math.min(this.#longestMs, this.#firstMs * 2 ** this.#failures++);
    }
  }

  reset(): void {
    this.problem = undefined;
    this.#failures = 0;
    this.#retryAtMs = 0;
  }
}
