import type { PeerId } from '../../../foundation/membership/index.ts';
import { deliveriesMax } from '../limits.ts';

/**
 * Limits the number of snapshots, of all cells, that this peer sends to one other peer at a time. One after the other
 * they take no longer than all at once, and heartbeats are not delayed.
 */
export class SnapshotLimiter {
  readonly #counts = new Map<PeerId, number>();

  /** False if the peer has to wait: it asks again. */
  begin(to: PeerId): boolean {
    const count = this.#counts.get(to) ?? 0;
    if (count >= deliveriesMax) return false;
    this.#counts.set(to, count + 1);
    return true;
  }

  end(to: PeerId): void {
    const count = this.#counts.get(to) ?? 0;
    if (count > 1) this.#counts.set(to, count - 1);
    else this.#counts.delete(to);
  }
}
