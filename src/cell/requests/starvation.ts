import { lockWaitMs, lockWaitsMax } from '../limits.ts';

/**
 * Notices commands that meet a lock again and again. Runs follow each other without a gap, so they could keep a busy key
 * locked for ever.
 */
export class Starvation {
  /** When each command first met a lock, by its name. The oldest come first. */
  readonly #sinceMs = new Map<string, number>();
  #untilMs = Number.NEGATIVE_INFINITY;

  onLock(sender: string, id: number, nowMs: number): void {
    const name = `${sender} ${id}`;
    const sinceMs = this.#sinceMs.get(name);
    if (sinceMs === undefined) this.#remember(name, nowMs);
    else if (nowMs - sinceMs >= lockWaitMs) this.#untilMs = nowMs + lockWaitMs;
  }

  isOngoing(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }

  #remember(name: string, nowMs: number): void {
    this.#sinceMs.set(name, nowMs);
    if (this.#sinceMs.size > lockWaitsMax) this.#sinceMs.delete(this.#sinceMs.keys().next().value!);
  }
}
