import { foreignProcessMs } from './limits.ts';
import { type Process, processIds, processWith } from './processTable.ts';

/** Reads the process table again and again, without the processes that have turned out to be of no interest. */
export class ProcessSurvey {
  #foreign = new Set<number>();
  #clearedMs = Number.NEGATIVE_INFINITY;

  /** `select` gets the table, and returns the processes that the next survey must read again. */
  run(select: (all: readonly Process[]) => readonly Process[]): void {
    // An ID may have passed to a new process.
    if (performance.now() - this.#clearedMs > foreignProcessMs) this.clear();

    const ids = processIds();
    const all = ids.flatMap((pid) => (this.#foreign.has(pid) ? [] : (processWith(pid) ?? [])));
    const selected = new Set(select(all).map(({ pid }) => pid));

    this.#foreign = new Set(ids.filter((pid) => !selected.has(pid)));
  }

  /** The next survey reads all processes. */
  clear(): void {
    this.#foreign.clear();
    this.#clearedMs = performance.now();
  }
}
