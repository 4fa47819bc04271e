/**
 * The operations of one key that the search has taken so far, as a short text however long the history is. Operations
 * that must have happened are taken nearly in the order in which they began. So the text contains only the few around
 * the first one that was not taken. Operations that may never have happened are kept separately, because some are never
 * taken.
 */
export class OperationSet {
  readonly #isTaken: Uint8Array;
  readonly #isOptional: readonly boolean[];
  /**
   * The index of each operation among those of its kind: those that must have happened, and those that may not have.
   */
  readonly #numbers: readonly number[];
  readonly #optionals: Uint8Array;
  /** The first operation not taken, of those that must have happened, and the number of taken ones after it. */
  #low = 0;
  #beyond = 0;

  constructor(isOptional: readonly boolean[]) {
    let must = 0;
    let may = 0;
    this.#isOptional = isOptional;
    this.#numbers = isOptional.map((one) => (one ? may++ : must++));
    this.#isTaken = new Uint8Array(must);
    this.#optionals = new Uint8Array(may);
  }

  has(index: number): boolean {
    const number = this.#numbers[index]!;
    return (this.#isOptional[index] ? this.#optionals[number] : this.#isTaken[number]) === 1;
  }

  take(index: number): void {
    const number = this.#numbers[index]!;
    if (this.#isOptional[index]) {
      this.#optionals[number] = 1;
      return;
    }

    this.#isTaken[number] = 1;
    if (number !== this.#low) {
      this.#beyond++;
      return;
    }

    this.#low++;
    while (this.#isTaken[this.#low] === 1) {
      this.#low++;
      this.#beyond--;
    }
  }

  giveBack(index: number): void {
    const number = this.#numbers[index]!;
    if (this.#isOptional[index]) {
      this.#optionals[number] = 0;
      return;
    }

    this.#isTaken[number] = 0;
    if (number > this.#low) {
      this.#beyond--;
      return;
    }

    this.#beyond += this.#low - number - 1;
    this.#low = number;
  }

  /** Equal sets have equal texts, and different sets have different texts. */
  text(): string {
    let text = `${this.#low}:`;
    let left = this.#beyond;
    for (let i = this.#low + 1; left > 0; i++) {
      text += this.#isTaken[i];
      left -= this.#isTaken[i]!;
    }
    return this.#optionals.length === 0 ? text : `${text}:${this.#optionals.join('')}`;
  }
}
