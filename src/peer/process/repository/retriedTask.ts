import { retryMs, retryMsMax } from './limits.ts';

/** Runs one piece of work at a time in the background, and waits longer after each failure. */
export class RetriedTask {
  #isRunning = false;
  #goal: string | undefined;
  #failures = 0;
  #retryAtMs = 0;

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Begins `work` unless it runs or must wait. Another `goal` ends the wait. `onFailure` must not reject. */
  start(goal: string, work: () => Promise<unknown>, onFailure: (reason: string) => Promise<unknown>): void {
    if (this.#isRunning || (goal === this.#goal && performance.now() < this.#retryAtMs)) return;
    if (goal !== this.#goal) this.#failures = 0;

    this.#goal = goal;
    this.#isRunning = true;
    void this.#run(work, onFailure);
  }

  async #run(work: () => Promise<unknown>, onFailure: (reason: string) => Promise<unknown>): Promise<void> {
    try {
      await work();
      this.#failures = 0;
      this.#retryAtMs = 0;
    } catch (error) {
      this.#retryAtMs = performance.now() + Math.min(retryMsMax, retryMs * 2 ** this.#failures++);
      if ((error as Error).name !== 'AbortError') await onFailure((error as Error).message.replace(/\.$/, ''));
    } finally {
      this.#isRunning = false;
    }
  }
}
