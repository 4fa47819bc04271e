import { beatMs, roundLateMs, stallPatienceMsMax, stallsKeptMs, stallsMin } from '../limits.ts';

/**
 * The recent stalls of this peer. A peer that stalls again and again is on an overloaded machine, where others are late
 * too. An election would move all their leaders at once and add to the load (as in Lifeguard's local health).
 */
export class StallHistory {
  #stalls: { readonly atMs: number; readonly lastedMs: number }[] = [];
  #roundMs: number | undefined;
  /** How much later than usual the silence of other members counts. */
  patienceMs = 0;

  onRound(nowMs: number): void {
    const gapMs = nowMs - (this.#roundMs ?? nowMs);
    this.#roundMs = nowMs;
    if (gapMs > roundLateMs) this.#stalls.push({ atMs: nowMs, lastedMs: gapMs - beatMs });
    if (this.#stalls.length === 0) return;

    this.#stalls = this.#stalls.filter(({ atMs }) => nowMs - atMs < stallsKeptMs);
    const longestMs = Math.max(0, ...this.#stalls.map(({ lastedMs }) => lastedMs));
    this.patienceMs = this.#stalls.length < stallsMin ? 0 : Math.min(2 * longestMs, stallPatienceMsMax);
  }
}
