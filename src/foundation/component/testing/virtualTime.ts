import type { Scheduler } from '../index.ts';

interface Alarm {
  readonly atMs: number;
  readonly run: () => void;
}

/**
 * A clock that only advances when the story does, and the scheduler of the story's system. Pass it to the tested
 * component too if that gets its clock from outside.
 */
export class VirtualTime implements Scheduler {
  #nowMs = 0;
  #wakes: (() => void)[] = [];
  /** The next timer is the last item. Timers for the same time run in the order in which they were set. */
  readonly #alarms: Alarm[] = [];

  nowMs(): number {
    return this.#nowMs;
  }

  wake(run: () => void): void {
    this.#wakes.push(run);
  }

  after(delayMs: number, run: () => void): void {
    const atMs = this.#nowMs + Math.max(0, delayMs);
    let place = this.#alarms.length;
    while (place > 0 && this.#alarms[place - 1]!.atMs <= atMs) place--;
    this.#alarms.splice(place, 0, { atMs, run });
  }

  /** The time of the next timer; undefined if there is none. */
  get nextMs(): number | undefined {
    return this.#alarms.at(-1)?.atMs;
  }

  /** Runs everything that is due now. */
  settle(): void {
    for (let wakes = this.#wakes; wakes.length > 0; wakes = this.#wakes) {
      this.#wakes = [];
      for (const run of wakes) run();
    }
  }

  /** Advances the clock and runs the timers on the way, in order. */
  advanceTo(endMs: number): void {
    this.settle();
    for (let due = this.nextMs; due !== undefined && due <= endMs; due = this.nextMs) {
      this.#nowMs = due;
      this.#alarms.pop()!.run();
      this.settle();
    }
    this.#nowMs = Math.max(this.#nowMs, endMs);
  }
}
