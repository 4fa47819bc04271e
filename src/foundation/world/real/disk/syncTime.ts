import { randomFill } from 'node:crypto';
import { syncSampleMs, syncSamplesKept } from '../limits.ts';

/**
 * Measures how long the disk takes for a sync. The time until a write is reported also contains the wait for a core and
 * for the event loop. So a job that needs no disk goes through the thread pool beside it, and its time is subtracted.
 */
export class SyncTime {
  readonly #samples: number[] = [];
  #sampledMs = Number.NEGATIVE_INFINITY;
  #pendingSinceMs: number | undefined;

  /** How long the current write has taken so far; 0 without one. */
  get pendingMs(): number {
    return this.#pendingSinceMs === undefined ? 0 : performance.now() - this.#pendingSinceMs;
  }

  /** The lower quartile of the last samples: waits that the subtraction missed only add to some. 0 while unknown. */
  get ms(): number {
    if (this.#samples.length < syncSamplesKept / 2) return 0;
    return this.#samples.toSorted((a, b) => a - b)[this.#samples.length >>> 2]!;
  }

  /** Runs a synced write, and times it if a sample is due. */
  async measure(write: () => Promise<void>): Promise<void> {
    const nowMs = performance.now();
    this.#pendingSinceMs = nowMs;

    try {
      await (nowMs - this.#sampledMs < syncSampleMs ? write() : this.#sample(write, nowMs));
    } finally {
      this.#pendingSinceMs = undefined;
    }
  }

  async #sample(write: () => Promise<void>, nowMs: number): Promise<void> {
    this.#sampledMs = nowMs;
    const written = write();
    let controlMs: number | undefined;
    randomFill(new Uint8Array(1), () => {
      controlMs = performance.now();
    });

    await written;
    this.#samples.push(controlMs === undefined ? 0 : performance.now() - controlMs);
    if (this.#samples.length > syncSamplesKept) this.#samples.shift();
  }
}
