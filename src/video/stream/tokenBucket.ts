/** A rate limit that allows bursts. It starts full. */
export class TokenBucket {
  #debt = 0;
  #lastMs = 0;

  /** Takes `amount` tokens if there are enough. The bucket holds `burst` tokens and gains `perSecond`. */
  take(nowMs: number, amount: number, perSecond: number, burst: number): boolean {
    this.#debt = Math.max(0, this.#debt - ((nowMs - this.#lastMs) * perSecond) / 1_000);
    this.#lastMs = nowMs;
    if (this.#debt + amount > burst) return false;
    this.#debt += amount;
    return true;
  }
}
