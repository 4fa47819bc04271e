import { ratePeriodMs } from '../../limits.ts';

/** The current rate of a counter, without a timer: it is sampled whenever clients are active. */
export class CommandRate {
  #older = { atMs: Number.NEGATIVE_INFINITY, count: 0 };
  #newer = this.#older;

  sample(nowMs: number, count: number): void {
    const ageMs = nowMs - this.#newer.atMs;
    if (ageMs < ratePeriodMs) return;

    const wasIdle = ageMs > 2 * ratePeriodMs;
    this.#older = wasIdle ? { atMs: nowMs - ratePeriodMs, count } : this.#newer;
    this.#newer = { atMs: nowMs, count };
  }

  perSecond(nowMs: number, count: number): number {
    this.sample(nowMs, count);
    return Math.round((1_000 * (count - this.#older.count)) / (nowMs - this.#older.atMs));
  }
}
