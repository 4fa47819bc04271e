import { pruneDelayMsMax, pruneMsMax, runTimeSaveMsMax, runTimeSaveShare } from './limits.ts';

/** The stored times of the rounds. Earlier versions keep only `dueMs` up to date. */
export interface RoundTimes {
  /** When the current round began. Missing: this system does not write to the repository (BACKUP-2). */
  readonly dueMs?: number | undefined;
  /** The running time: the sum of what the monotonic clocks of the managers have measured. No wall clock changes it. */
  readonly runMs?: number | undefined;
  /** The running time when the current round began. */
  readonly roundRunMs?: number | undefined;
}

/** The last pruning that has left nothing expired. */
export interface LastPruning {
  /** The `dueMs` of its round, and the running time. Earlier versions write neither. */
  readonly round?: number | undefined;
  readonly runMs?: number | undefined;
  /** Why a later attempt has failed. */
  readonly problem?: string | undefined;
}

/** Advances the stored running time by the monotonic clock of one manager. It never runs faster than real time. */
export class RunClock {
  #seen: { readonly runMs: number; readonly monotonicMs: number } | undefined;

  /** Returns the running time to store in place of `runMs`; undefined while that is recent. */
  advance(runMs: number, monotonicMs: number, everyMs: number): number | undefined {
    if (this.#seen?.runMs !== runMs) this.#seen = { runMs, monotonicMs };

    const elapsedMs = Math.floor(monotonicMs - this.#seen.monotonicMs);
    return elapsedMs < Math.min(runTimeSaveMsMax, everyMs * runTimeSaveShare) ? undefined : runMs + elapsedMs;
  }
}

/** The wall clock covers the time in which no manager ran. If it is wrong, it adds a round, and delays none. */
export function isRoundDue({ dueMs = 0, runMs = 0, roundRunMs = 0 }: RoundTimes, everyMs: number, nowMs: number) {
  return runMs - roundRunMs >= everyMs || Math.abs(nowMs - dueMs) >= everyMs;
}

/** Returns the times of a round that begins now. */
export function nextRound({ dueMs, runMs = 0 }: RoundTimes, nowMs: number): { dueMs: number; roundRunMs: number } {
  return { dueMs: nowMs === dueMs ? nowMs + 1 : nowMs, roundRunMs: runMs };
}

/** A pruning moves data, which would break a test restore. So it waits for the end of the round. */
export function isPruningDue({ dueMs, runMs = 0 }: RoundTimes, last: LastPruning, isRoundOver: boolean): boolean {
  const ageMs = runMs - (last.runMs ?? 0);
  const isDue = last.problem !== undefined || last.round !== dueMs || ageMs > pruneMsMax;

  return isDue && (isRoundOver || ageMs >= pruneDelayMsMax);
}
