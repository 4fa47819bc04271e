import type { Instance } from './instance.ts';

/** A handler that a component registered for the end of the turn, with the component's generation at that time. */
export interface TurnEnd {
  readonly instance: Instance;
  readonly generation: number;
  readonly handler: () => void;
}

/**
 * The handlers for the end of a turn. The array keeps its length when it is emptied, which avoids new allocations in
 * each turn.
 */
export class TurnEnds {
  readonly #places: (TurnEnd | undefined)[] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(end: TurnEnd): void {
    this.#places[this.#length++] = end;
  }

  /** Number of handlers that these components registered. */
  countOf(instances: ReadonlySet<Instance>): number {
    let count = 0;
    for (let i = 0; i < this.#length; i++) if (instances.has(this.#places[i]!.instance)) count++;
    return count;
  }

  /** Passes each item to `run`, in order, and removes all. */
  empty(run: (end: TurnEnd) => void): void {
    const { length } = this;
    for (let i = 0; i < length; i++) {
      const end = this.#places[i]!;
      this.#places[i] = undefined;
      run(end);
    }
    this.#length = 0;
  }
}
