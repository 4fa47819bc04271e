import { scriptGraceMs, scriptMsMax } from '../limits.ts';

/**
 * The time limit of one run. A busy machine or the garbage collector can stop the process in the middle of a short
 * script. So a run that goes from early to late between two checks gets a little more time, once.
 */
export class TimeLimit {
  readonly #nowMs: () => number;
  readonly #beganMs: number;
  #untilMs: number;
  #checkedMs: number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#beganMs = this.#checkedMs = nowMs();
    this.#untilMs = this.#beganMs + scriptMsMax;
  }

  isLate(): boolean {
    const nowMs = this.#nowMs();
    if (this.#checkedMs - this.#beganMs < scriptGraceMs) this.#untilMs = Math.max(this.#untilMs, nowMs + scriptGraceMs);
    this.#checkedMs = nowMs;
    return nowMs > this.#untilMs;
  }
}
