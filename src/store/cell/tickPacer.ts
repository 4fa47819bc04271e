import { idleAfterMs, idleTickMs, tickMs } from './limits.ts';

const idleAfterTicks = idleAfterMs / tickMs;
const idleEveryTicks = idleTickMs / tickMs;

/**
 * Decides at which ticks of its peer a replica does its periodic work: at each one, or only every `idleTickMs` once it
 * has been quiet for `idleAfterMs`. That work only acts on timeouts, so skipping it can delay but never break anything.
 */
export class TickPacer {
  readonly #phase: number;
  #quietTicks = 0;

  /** Replicas with consecutive `phase`s take turns, so that thousands of idle ones do not stall the peer together. */
  constructor(phase: number) {
    this.#phase = phase % idleEveryTicks;
  }

  /** The replica has received something other than a heartbeat, has applied an entry, or has work in progress. */
  wake(): void {
    this.#quietTicks = 0;
  }

  /** Counts a tick, and returns whether the replica works at it. */
  next(): boolean {
    const ticks = ++this.#quietTicks;
    return ticks <= idleAfterTicks || ticks % idleEveryTicks === this.#phase;
  }
}
