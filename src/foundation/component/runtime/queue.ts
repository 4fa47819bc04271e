import { assert } from '../../base/index.ts';
import { readyEventsMax } from '../limits.ts';
import type { Listener } from './runtimePort.ts';

/** Few systems ever have more events waiting; a simulation has a hundred thousand systems. */
const initialCapacity = 64;

/**
 * The ready queue of a system: a ring buffer in which each listener is followed by its event. It doubles when it is
 * full.
 */
export class ReadyQueue {
  #ring: unknown[] = new Array(2 * initialCapacity).fill(undefined);
  #mask = 2 * initialCapacity - 1;
  #head = 0;
  #tail = 0;
  get length(): number {
    return ((this.#tail - this.#head) & this.#mask) / 2;
  }

  push(listener: Listener, event: unknown): void {
    const ring = this.#ring;
    const at = this.#tail;
    ring[at] = listener;
    ring[at + 1] = event;
    this.#tail = (at + 2) & this.#mask;
    if (this.#tail === this.#head) this.#grow();
  }

  /** Puts an event before all others. */
  unshift(listener: Listener, event: unknown): void {
    this.#head = (this.#head - 2) & this.#mask;
    this.#ring[this.#head] = listener;
    this.#ring[this.#head + 1] = event;
    if (this.#tail === this.#head) this.#grow();
  }

  /** The listener of the next event; undefined if the queue is empty. */
  get listener(): Listener | undefined {
    return this.#ring[this.#head] as Listener | undefined;
  }

  /** The next event. */
  get event(): unknown {
    return this.#ring[this.#head + 1];
  }

  /** Visits the listeners of all waiting events, in order. */
  eachListener(visit: (listener: Listener) => void): void {
    for (let at = this.#head; at !== this.#tail; at = (at + 2) & this.#mask) visit(this.#ring[at] as Listener);
  }

  /** Removes all events after the first `count`. */
  dropAfter(count: number): void {
    const end = (this.#head + 2 * count) & this.#mask;
    for (let at = end; at !== this.#tail; at = (at + 1) & this.#mask) this.#ring[at] = undefined;
    this.#tail = end;
  }

  advance(): void {
    const ring = this.#ring;
    const at = this.#head;
    ring[at] = undefined;
    ring[at + 1] = undefined;
    this.#head = (at + 2) & this.#mask;
    // While few events wait, the same places of the ring are reused, which stay in the processor's cache.
    if (this.#head === this.#tail) this.#head = this.#tail = 0;
  }

  /** Doubles a full ring, in which head and tail are equal. */
  #grow(): void {
    const ring = this.#ring;
    const count = ring.length / 2;
    assert(count * 2 <= readyEventsMax, () => `${count} events wait: handlers trigger each other endlessly`);
    this.#ring = [...ring.slice(this.#head), ...ring.slice(0, this.#head), ...new Array(ring.length).fill(undefined)];
    this.#mask = this.#ring.length - 1;
    this.#head = 0;
    this.#tail = 2 * count;
  }
}
