/** Measures how long conditions have held, on a monotonic clock. A condition that a pass does not check starts again. */
export class Durations {
  #before = new Map<string, number>();
  #sinceMs = new Map<string, number>();
  #nowMs = 0;

  /** `isContinuous`: the last pass was recent enough to count. */
  beginPass(nowMs: number, isContinuous: boolean): void {
    this.#before = isContinuous ? this.#sinceMs : new Map();
    this.#sinceMs = new Map();
    this.#nowMs = nowMs;
  }

  /** Returns the time since the first of the consecutive passes that have asked for this key. */
  ageMs(key: string): number {
    const sinceMs = this.#before.get(key) ?? this.#nowMs;
    this.#sinceMs.set(key, sinceMs);
    return this.#nowMs - sinceMs;
  }

  hasLasted(key: string, holds: boolean, ms: number): boolean {
    return holds && this.ageMs(key) >= ms;
  }
}
