import { blockedMsMax, busyTurnMsMax } from '../limits.ts';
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
    const isSameTurn = counter % 2 !== 0 && counter === this.#counter;
    if (!isSameTurn) {
      this.#counter = counter;
      this.#beganMs = nowMs;
      return false;
    }

    const { isRunnable, ticks } = this.#readActivity();
    if (isRunnable || ticks !== this.#ticks) this.#activeMs = nowMs;
    this.#ticks = ticks;

    return nowMs - this.#activeMs < blockedMsMax && nowMs - this.#beganMs < busyTurnMsMax;
  }
}
