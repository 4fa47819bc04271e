import { replaceInSimulation, type Scheduler } from '../../sdk/virtualTime/index.ts';

/** The wall clocks of the machines. The store, the operators and the checks have the true time. */
export class Clocks {
  /** By the name of a machine: how far its clock is ahead, in milliseconds. */
  readonly offsetsMs = new Map<string, number>();
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  get differ(): boolean {
    return this.offsetsMs.size > 0;
  }

  /** In milliseconds since 1970. */
  wallMsOf(machine: string): number {
    return this.#scheduler.nowMs + (this.offsetsMs.get(machine) ?? 0);
  }

  /** Gives each process the `Date.now` of its machine. Returns the function that ends this use. */
  use(): () => void {
    if (!this.differ) return () => undefined;

    return replaceInSimulation(Date, 'now', ({ name }) => this.wallMsOf(name));
  }
}
