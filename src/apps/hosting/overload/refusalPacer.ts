import { promptRefusalsMax, refusalDelayMsMax, refusalsPerMsMax } from './limits.ts';

/**
 * Spreads the refusals of an ingress evenly over time. That slows clients which retry at once. A fixed delay would keep
 * a burst together, and its retries would stall the ingress again and again.
 */
export class RefusalPacer {
  /** When the last refusal was due. */
  #dueMs = Number.NEGATIVE_INFINITY;

  /** Returns how long the next refusal must wait; 0 if it may be sent at once. */
  take(nowMs: number): number {
    const restedMs = nowMs - promptRefusalsMax / refusalsPerMsMax;
    this.#dueMs = Math.min(nowMs + refusalDelayMsMax, Math.max(this.#dueMs, restedMs) + 1 / refusalsPerMsMax);

    return Math.max(0, Math.round(this.#dueMs - nowMs));
  }
}
