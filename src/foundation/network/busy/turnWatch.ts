import { blockedMsMax, busyGapMsMax, busyGapMsMin, busySlowdownMax, busyTurnMsMax } from '../limits.ts';
import type { ThreadActivity } from './threadActivity.ts';

/** Decides from samples whether a thread is busy. One that hangs on its disk, or loops for ever, is not (BUSY-1). */
export class TurnWatch {
  readonly #readActivity: () => ThreadActivity;
  #counter = 0;
  #cpuMs = 0;
  /** The processor time at the first signal of this turn or gap. */
  #firstCpuMs: number | undefined;
  #beganMs = 0;
  #activeMs = 0;

  constructor(readActivity: () => ThreadActivity) {
    this.#readActivity = readActivity;
  }

  /** Takes a sample of the turn counter. */
  isBusy(counter: number, nowMs: number): boolean {
    if (counter !== this.#counter) {
      this.#counter = counter;
      this.#beganMs = nowMs;
      this.#firstCpuMs = undefined;
      return false;
    }

    const isInTurn = counter % 2 !== 0;
    if (!isInTurn && nowMs - this.#beganMs < busyGapMsMin) return false;

    const { isRunnable, cpuMs } = this.#readActivity();
    if (isRunnable || cpuMs !== this.#cpuMs) this.#activeMs = nowMs;
    this.#cpuMs = cpuMs;
    this.#firstCpuMs ??= cpuMs;

    const cpuMsMax = isInTurn ? busyTurnMsMax : busyGapMsMax;
    const isOverdue = cpuMs - this.#firstCpuMs >= cpuMsMax || nowMs - this.#beganMs > busySlowdownMax * cpuMsMax;
    return !isOverdue && nowMs - this.#activeMs < blockedMsMax;
  }
}
