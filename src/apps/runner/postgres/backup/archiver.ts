import { setTimeout as pause } from 'node:timers/promises';
import type { DatabaseOrder } from '../../../hosting/index.ts';
import { msUntilPoll } from '../../data/index.ts';

/** The order for the backups of one lineage to one destination. */
export interface ArchiveOrder extends DatabaseOrder {
  /** A restore waits for the backup to reach this time; minus infinity while none runs. */
  readonly wantedMs: number;
}

/** The last mark of an archiver, and the `wantedMs` that it had when it began that. */
export interface Reach {
  readonly toMs: number;
  readonly wantedMs: number;
}

export const noReach: Reach = { toMs: Number.NEGATIVE_INFINITY, wantedMs: Number.NEGATIVE_INFINITY };

/** Whether a restore waits for another mark. An earlier one does not do, whatever its clock has shown. */
export function isAwaited({ wantedMs }: ArchiveOrder, reach: Reach): boolean {
  return Number.isFinite(wantedMs) && (reach.wantedMs !== wantedMs || reach.toMs < wantedMs);
}

/** Tells whether an archiver has looked at its database after the last client of that has gone. */
export class IdleCheck {
  /** Monotonic times. The first is infinity while the application is awake. */
  #idleSinceMs = Number.POSITIVE_INFINITY;
  #checkedMs = Number.NEGATIVE_INFINITY;

  get isPassed(): boolean {
    return this.#checkedMs > this.#idleSinceMs;
  }

  get isDue(): boolean {
    return Number.isFinite(this.#idleSinceMs) && !this.isPassed;
  }

  follow({ spec }: DatabaseOrder): void {
    this.#idleSinceMs = spec?.isIdle ? Math.min(this.#idleSinceMs, performance.now()) : Number.POSITIVE_INFINITY;
  }

  /** The backup has all commits from before this monotonic time. */
  onSaved(beganMs: number): void {
    this.#checkedMs = Math.max(this.#checkedMs, beganMs);
  }
}

/** Runs `step` again and again until the signal ends. Rejects if a step does. */
export async function repeat(signal: AbortSignal, step: () => Promise<unknown>): Promise<void> {
  while (!signal.aborted) {
    await step();
    await pause(msUntilPoll());
  }
}

/** Returns the distinct problems in one text; undefined if there is none. */
export function joinProblems(...problems: readonly (string | undefined)[]): string | undefined {
  return [...new Set(problems)].filter(Boolean).join('; ') || undefined;
}
