import type { View } from '../../../foundation/membership/index.ts';
import type { App } from '../app.ts';
import { onceStopMs } from '../limits.ts';
import { isAlive } from '../peerReports.ts';
import { stoppingStoresOf } from '../stops.ts';

/**
 * OPS-10: whether the instances on this peer may use their stores. A restore does not wait for a peer that is cut off
 * or frozen for long, so such a peer must read the records before its instances write again. Times are on the patient
 * clock.
 */
export class StoreAccess {
  /** When this peer was last in contact with a majority. Undefined on a peer that runs no applications. */
  #presentMs: number | undefined;
  /** The stores that were being restored when it came back. Its instances get no last write to those. */
  #closed: ReadonlySet<string> = new Set();

  /** `store`: `APP.SERVICE`. */
  isOpen(store: string, nowMs: number): boolean {
    return !this.#wasAway(nowMs) && !this.#closed.has(store);
  }

  /** So the stores stay open while only the cell of the records is unavailable, and no restore can begin. */
  onTick(view: View | undefined, nowMs: number): void {
    const members = view?.peers.filter(({ status }) => status !== 'left') ?? [];
    const hasMajority = members.filter(isAlive).length > members.length / 2;

    if (hasMajority && this.#presentMs !== undefined && !this.#wasAway(nowMs)) this.#presentMs = nowMs;
  }

  /** `askedMs`: when the read began. */
  onRead(apps: readonly App[], askedMs: number, nowMs: number): void {
    const restored = apps.flatMap(stoppingStoresOf);

    this.#closed = new Set(this.#wasAway(nowMs) ? restored : restored.filter((store) => this.#closed.has(store)));
    this.#presentMs = Math.max(this.#presentMs ?? askedMs, askedMs);
  }

  #wasAway(nowMs: number): boolean {
    return this.#presentMs !== undefined && nowMs - this.#presentMs > onceStopMs;
  }
}
