import { lockWaitMs, lockWaitsMax, starvingMs } from '../limits.ts';
import type { Votes } from './declinedVotes.ts';

/**
 * Notices commands that meet a lock again and again. Runs follow each other without a gap, so they could keep a busy key
 * locked for ever. A coordinator whose vote is declined goes on with votes that wait, and with pauses between them.
 */
export class Starvation {
  /** When each command first met a lock, by its name. The oldest come first. */
  readonly #sinceMs = new Map<string, number>();
  /** When a command was last seen that had waited for `lockWaitMs`, and for `starvingMs`. */
  #delayedAtMs = Number.NEGATIVE_INFINITY;
  #starvingAtMs = Number.NEGATIVE_INFINITY;

  onLock(sender: string, id: number, nowMs: number): void {
    const name = nameOf(sender, id);
    const sinceMs = this.#sinceMs.get(name);
    if (sinceMs === undefined) return this.#remember(name, nowMs);

    if (nowMs - sinceMs >= lockWaitMs) this.#delayedAtMs = nowMs;
    if (nowMs - sinceMs >= starvingMs) this.#starvingAtMs = nowMs;
  }

  waitedMs(sender: string, id: number, nowMs: number): number {
    return nowMs - (this.#sinceMs.get(nameOf(sender, id)) ?? nowMs);
  }

  declinedVotes(nowMs: number): Votes | undefined {
    if (nowMs - this.#starvingAtMs < lockWaitMs) return 'runs';
    return nowMs - this.#delayedAtMs < lockWaitMs ? 'runs that do not wait' : undefined;
  }

  #remember(name: string, nowMs: number): void {
    this.#sinceMs.set(name, nowMs);
    if (this.#sinceMs.size > lockWaitsMax) this.#sinceMs.delete(this.#sinceMs.keys().next().value!);
  }
}

function nameOf(sender: string, id: number): string {
  return `${sender} ${id}`;
}
