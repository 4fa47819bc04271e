/** Lets faults run concurrently, except those that need an otherwise healthy system: these run alone. */
export class Gate {
  #inside = 0;
  #isClosed = false;
  #waiting = [];

  async beside(act) {
    while (this.#isClosed) await this.#change();
    await this.#within(act);
  }

  async alone(act) {
    while (this.#isClosed) await this.#change();
    this.#isClosed = true;
    while (this.#inside > 0) await this.#change();
    try {
      await this.#within(act);
    } finally {
      this.#isClosed = false;
      this.#wake();
    }
  }

  async #within(act) {
    this.#inside++;
    try {
      await act();
    } finally {
      this.#inside--;
      this.#wake();
    }
  }

  /**
   * A caller that finds the gate open passes in the same step: an `await` in between would let another caller close it.
   */
  #change() {
    return new Promise((done) => this.#waiting.push(done));
  }

  #wake() {
    for (const done of this.#waiting.splice(0)) done();
  }
}
