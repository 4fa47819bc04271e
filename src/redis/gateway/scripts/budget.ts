import type { Heap } from '../../lua/index.ts';
import { stepsPerMs } from '../limits.ts';

/** Ends a run at a limit. It passes through Lua's `pcall`. */
export class Abort {
  readonly error: string;

  constructor(error: string) {
    this.error = error;
  }
}

/** The resources of one run of a program. It counts work and reads no clock, so waiting aborts nothing (SCRIPT-4). */
export class Budget {
  /** Measures the memory of scripts; missing in the simulator. */
  readonly heap: Heap | undefined;
  readonly #budgetMs: number;
  steps = 0;

  constructor(budgetMs: number, heap: Heap | undefined) {
    this.#budgetMs = budgetMs;
    this.heap = heap;
  }

  readonly charge = (steps: number): void => {
    this.steps += steps;
    if (this.steps <= this.#budgetMs * stepsPerMs) return;

    throw new Abort(
      `ERR the command exceeded its budget, the work that Redis does in ${this.#budgetMs} ms. Nothing was changed. ` +
        'Do less in one call, or raise guardrails.script-budget in the policy',
    );
  };
}
