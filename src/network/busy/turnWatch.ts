import { blockedMsMax, busyGapMsMax, busyGapMsMin, busyTurnMsMax } from '../limits.ts';
import type { ThreadActivity } from './threadActivity.ts';

/** Decides from samples whether a thread is busy. One that hangs on its disk, or loops for ever, is not (BUSY-1). */
export class TurnWatch {
  readonly #readActivity: () => ThreadActivity;
  #counter = 0;
  #ticks = 0;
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
      return false;
    }

    const isInTurn = counter % 2 !== 0;
    const lastedMs = nowMs - this.#beganMs;
    const isWithinLimits = isInTurn ? lastedMs < busyTurnMsMax : lastedMs >= busyGapMsMin && lastedMs < busyGapMsMax;
    if (!isWithinLimits) return false;

    const { isRunnable, ticks } = this.#readActivity();
    if (isRunnable || ticks !== this.#ticks) this.#activeMs = nowMs;
    this.#ticks = ticks;

    return nowMs - this.#activeMs < blockedMsMax;
  }
}
