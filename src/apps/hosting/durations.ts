/** Measures how long conditions have held, on a monotonic clock. A condition that a pass does not check starts again. */
export class Durations {
  #before = new Map<string, number>();
  #sinceMs = new Map<string, number>();
  #nowMs = 0;
  #lastPassMs = 0;

  /** `isContinuous`: the last pass was recent enough to count. */
  beginPass(nowMs: number, isContinuous: boolean): void {
    this.#before = isContinuous ? this.#sinceMs : new Map();
    this.#sinceMs = new Map();
    this.#lastPassMs = isContinuous ? this.#nowMs : nowMs;
    this.#nowMs = nowMs;
  }

  /** Returns the time since the first of the consecutive passes that have asked for this key. */
  ageMs(key: string): number {
    return this.#ageFrom(this.#nowMs, key);
  }

  /** The same for something that may have begun just after the pass before. Rare passes then do not make it look younger. */
  ageSinceLastPassMs(key: string): number {
    return this.#ageFrom(this.#lastPassMs, key);
  }

  hasLasted(key: string, holds: boolean, ms: number): boolean {
    return holds && this.ageMs(key) >= ms;
  }

  #ageFrom(firstMs: number, key: string): number {
    const sinceMs = this.#before.get(key) ?? firstMs;
    this.#sinceMs.set(key, sinceMs);
    return this.#nowMs - sinceMs;
  }
}
