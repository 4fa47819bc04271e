/** An average that follows its values with a delay of about `periodMs`. While it is young, all values count equally. */
export class Average {
  readonly #periodMs: number;
  #sum = 0;
  #weight = 0;

  constructor(periodMs: number) {
    this.#periodMs = periodMs;
  }

  /** 0 before the first value. */
  get value(): number {
    return this.#weight === 0 ? 0 : this.#sum / this.#weight;
  }

  /** Adds a value that held for `lastedMs`. */
  add(value: number, lastedMs: number): void {
    const kept = Math.exp(-lastedMs / this.#periodMs);
    this.#sum = this.#sum * kept + value * (1 - kept);
    this.#weight = this.#weight * kept + (1 - kept);
  }

  /** Continues from an average that was measured elsewhere. */
  adopt(value: number): void {
    this.#sum = value;
    this.#weight = 1;
  }
}
