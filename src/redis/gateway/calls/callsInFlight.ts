import { connectionPollsMax, requestBytesMax, requestsMax } from '../limits.ts';
import type { CallClass } from '../plan.ts';

/**
 * Counts the calls of the client library that one connection has in flight. Writes do not take the connection's request
 * window: some wait for a reservation, and the call that releases it must get past them.
 */
export class CallsInFlight {
  readonly #counts: Record<CallClass, number> = { read: 0, write: 0, poll: 0 };
  #bytes = 0;

  /** The number of reads and writes. */
  get count(): number {
    return this.#counts.read + this.#counts.write;
  }

  get hasRoom(): boolean {
    return this.count < requestsMax && this.#bytes < requestBytesMax;
  }

  get hasRoomForPoll(): boolean {
    return this.#counts.poll < connectionPollsMax;
  }

  enter(callClass: CallClass, size: number): void {
    this.#counts[callClass]++;
    this.#bytes += size;
  }

  leave(callClass: CallClass, size: number): void {
    this.#counts[callClass]--;
    this.#bytes -= size;
  }
}
