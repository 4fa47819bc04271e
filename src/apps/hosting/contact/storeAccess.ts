import type { View } from '../../../foundation/membership/index.ts';
import type { StoredApp } from '../appRecords.ts';
import { partsOfDataName } from '../data/dataOrder.ts';
import { onceStopMs } from '../limits.ts';
import { isAlive } from '../peerReports.ts';
import { stoppingStoresOf } from '../stops.ts';

/**
 * OPS-10: how the instances on this peer may use their stores. Epochs keep their writes out of a restore. Reads have no
 * fence, so a peer that was cut off or frozen for long must read the records first. Times are on the patient clock.
 */
export class StoreAccess {
  /** When this peer was last in contact with a majority. Undefined before its first read. */
  #presentMs: number | undefined;
  /** The stores that were being restored when it came back. Its instances must not see those. */
  #closed: ReadonlySet<string> = new Set();
  /** By application: the last version of its record in which no store was being restored. */
  #epochs: ReadonlyMap<string, number> = new Map();

  /** OPS-14: a restore fences all versions below one that has its stop, so the epoch after that stop passes again. */
  epochOf(store: string): number {
    return this.#epochs.get(partsOfDataName(store).app) ?? 0;
  }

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
  onRead(apps: readonly StoredApp[], askedMs: number, nowMs: number): void {
    const restored = apps.flatMap(restoredStoresOf);

    this.#closed = new Set(this.#wasAway(nowMs) ? restored : restored.filter((store) => this.#closed.has(store)));
    this.#presentMs = Math.max(this.#presentMs ?? askedMs, askedMs);
    this.#epochs = new Map(apps.map((one) => [one.name, this.#epochAfter(one)]));
  }

  #epochAfter(stored: StoredApp): number {
    const isKept = stored.app === undefined || restoredStoresOf(stored).length > 0;

    return isKept ? (this.#epochs.get(stored.name) ?? 0) : stored.versions.app;
  }

  #wasAway(nowMs: number): boolean {
    return this.#presentMs !== undefined && nowMs - this.#presentMs > onceStopMs;
  }
}

function restoredStoresOf({ app }: StoredApp): readonly string[] {
  return app === undefined ? [] : stoppingStoresOf(app);
}
