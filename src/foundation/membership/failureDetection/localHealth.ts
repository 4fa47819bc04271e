import { healthMax, healthTrusted } from '../limits.ts';

/**
 * How reliably this peer itself receives messages (Lifeguard's local health multiplier). A slow peer waits longer
 * before it suspects others, and takes being suspected as a sign that it is slow.
 */
export class LocalHealth {
  #score = 0;

  /** The factor by which all timeouts are extended. */
  get multiplier(): number {
    return 1 + this.#score;
  }

  /** Whether this peer is healthy enough to blame its subjects for the losses it measures. */
  get isGood(): boolean {
    return this.#score <= healthTrusted;
  }

  improve(): void {
    this.#score = Math.max(0, this.#score - 1);
  }

  worsen(by = 1): void {
    this.#score = Math.min(healthMax, this.#score + by);
  }
}
