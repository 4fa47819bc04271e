import { levelFor } from '../../../foundation/base/index.ts';
import type { View } from '../../../foundation/membership/index.ts';
import { patientClockOf, type World } from '../../../foundation/world/index.ts';
import { busyStopMs, onceStopMs } from '../limits.ts';
import { isAlive } from '../peerReports.ts';

/** One successful read of the records. It permits this peer for a while to run instances that must exist only once. */
export class StoreContact {
  readonly #world: World;
  readonly #view: View | undefined;
  readonly #atMs: number;
  readonly #patientAtMs: number;

  constructor(world: World, view: View | undefined) {
    this.#world = world;
    this.#view = view;
    this.#atMs = world.clock.monotonicMs();
    this.#patientAtMs = patientClockOf(world).monotonicMs();
  }

  get ageMs(): number {
    return this.#world.clock.monotonicMs() - this.#atMs;
  }

  /**
   * Whether others may soon take over. The wait for a slow command does not count while this peer still reaches all
   * others, because then they count it as alive too (BUSY-4).
   */
  hasExpired(view: View | undefined, level: number): boolean {
    if (this.ageMs <= onceStopMs) return false;
    if (level < levelFor.busyPeers) return true;

    const patientAgeMs = patientClockOf(this.#world).monotonicMs() - this.#patientAtMs;
    return patientAgeMs > onceStopMs || this.ageMs > busyStopMs || this.#hasLostPeer(view);
  }

  #hasLostPeer(view: View | undefined): boolean {
    const alive = new Set(view?.peers.filter(isAlive).map(({ id }) => id));
    return this.#view?.peers.some((peer) => isAlive(peer) && !alive.has(peer.id)) ?? true;
  }
}
