import type { PeerId } from '../../../foundation/membership/index.ts';
import { incidentGapMs, incidentsMax } from '../limits.ts';

/** The times of one kind of incident, by peer. One fault often shows several times, so close ones count once. */
export class Incidents {
  readonly #timesMs = new Map<PeerId, readonly number[]>();

  add(peer: PeerId, nowMs: number): void {
    if (this.countSince(peer, nowMs - incidentGapMs) > 0) return;

    const earlier = this.#timesMs.get(peer) ?? [];
    this.#timesMs.set(peer, [...earlier, nowMs].slice(-incidentsMax));
  }

  countSince(peer: PeerId, sinceMs: number): number {
    return this.#timesMs.get(peer)?.filter((atMs) => atMs > sinceMs).length ?? 0;
  }

  remove(peer: PeerId): void {
    this.#timesMs.delete(peer);
  }
}
