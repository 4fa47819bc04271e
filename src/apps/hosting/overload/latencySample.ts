/** The statistics of some latencies. */
export class LatencySample {
  count = 0;
  #sumMs = 0;
  #squares = 0;

  add(ms: number): void {
    this.count++;
    this.#sumMs += ms;
    this.#squares += ms * ms;
  }

  get meanMs(): number {
    return this.#sumMs / Math.max(1, this.count);
  }

  /** The standard error of the mean. */
  get errorMs(): number {
    if (this.count < 2) return 0;

    const variance = Math.max(0, this.#squares / this.count - this.meanMs * this.meanMs);
    return Math.sqrt(variance / (this.count - 1));
  }
}
