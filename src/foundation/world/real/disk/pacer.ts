import { setImmediate } from 'node:timers/promises';
import { commitTurnMsMax } from '../limits.ts';

/**
 * Shares the thread between a long commit and everything else. The commit works about as long as the others did before
 * it. With a fixed slice for each round it would fall behind a bulk load, and the changes in memory would grow.
 */
export class Pacer {
  #untilMs = 0;

  /** Called after each slice of work. Lets the event loop run if the commit has had its share. */
  async yield(): Promise<void> {
    const pausedMs = performance.now();
    if (pausedMs < this.#untilMs) return;
    await setImmediate();
    const resumedMs = performance.now();
    this.#untilMs = resumedMs + Math.min(resumedMs - pausedMs, commitTurnMsMax);
  }
}
