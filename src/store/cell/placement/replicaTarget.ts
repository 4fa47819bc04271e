import type { Clock } from '../../../foundation/world/index.ts';
import { targetWaitMs } from '../limits.ts';

/**
 * The number of members for cells without a replication factor of their own. It is stored in the system's records, so a
 * peer may not know it yet, or know an outdated one. Neither may cost a cell a member (CELL-25).
 */
export class ReplicaTarget {
  readonly #clock: Clock;
  readonly #startedMs: number;
  #replicas: number;
  #readMs: number | undefined;

  /** `replicas` applies until the records are read. */
  constructor(clock: Clock, replicas: number) {
    this.#clock = clock;
    this.#startedMs = clock.monotonicMs();
    this.#replicas = replicas;
  }

  /** The records were read just now. */
  set(replicas: number): void {
    this.#replicas = replicas;
    this.#readMs = this.#clock.monotonicMs();
  }

  /** Whether this peer has just started and waits for the records. */
  get isAwaited(): boolean {
    return this.#readMs === undefined && this.#clock.monotonicMs() - this.#startedMs < targetWaitMs;
  }

  /** The target for a cell with this many members, whose present leadership began at `sinceMs`. */
  for(members: number, sinceMs: number): number {
    if (this.isAwaited) return members;
    const isCurrent = this.#readMs !== undefined && this.#readMs >= sinceMs;
    return isCurrent ? this.#replicas : Math.max(members, this.#replicas);
  }
}
