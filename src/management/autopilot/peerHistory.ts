import type { PeerId, View } from '../../foundation/membership/index.ts';
import { calmMs, crashLoopMs } from './limits.ts';
import { slownessOf } from './loops/rules.ts';
import { diskUsedWith } from './peerLoads.ts';
import type { PeerSnapshot } from './snapshot.ts';

/** The state of a peer at one moment. */
export type PeerNow = Omit<PeerSnapshot, 'awayAgoMs' | 'unsteadyForMs' | 'slowAgoMs' | 'fullForMs'>;

interface Past {
  generation: number | undefined;
  awayMs: number;
  /** When the absences began that have followed each other closely. */
  unsteadySinceMs: number;
  /** When it was declared dead or left; undefined while it is a member. */
  lostMs: number | undefined;
  slowMs: number;
  fullSinceMs: number | undefined;
}

/** Remembers for each peer when it was away, when its disk was slow, and since when its disk is full. */
export class PeerHistory {
  readonly #pasts = new Map<PeerId, Past>();

  /** A restart between two ticks of the loops shows only in the views. This peer's own start counts as one. */
  onView({ self, peers }: View, nowMs: number): void {
    const known = new Set(peers.map(({ id }) => id));
    for (const id of this.#pasts.keys()) if (!known.has(id)) this.#pasts.delete(id);
    for (const { id, generation, status } of peers) {
      const past = this.#pastOf(id);
      if (past.generation !== generation && (past.generation !== undefined || id === self)) noteAway(past, nowMs);
      past.generation = generation;
      past.lostMs = status === 'dead' || status === 'left' ? (past.lostMs ?? nowMs) : undefined;
    }
  }

  /** Returns how many of these peers died or left within `calmMs`. */
  countLost(peers: readonly { readonly id: PeerId }[], nowMs: number): number {
    return peers.filter(({ id }) => nowMs - (this.#pastOf(id).lostMs ?? Number.NEGATIVE_INFINITY) < calmMs).length;
  }

  /** Notes the present state of the peers, and returns them with their past. `diskMax`: the goal for disks. */
  observe(peers: readonly PeerNow[], diskMax: number, nowMs: number): readonly PeerSnapshot[] {
    const slowness = slownessOf(peers);
    return peers.map((peer) => {
      const past = this.#pastOf(peer.id);
      if (!peer.isAlive) noteAway(past, nowMs);
      if (slowness(peer).isSlow) past.slowMs = nowMs;

      const isFull = (diskUsedWith(peer.load, 0) ?? 0) >= diskMax;
      past.fullSinceMs = isFull ? (past.fullSinceMs ?? nowMs) : undefined;

      const fullForMs = nowMs - (past.fullSinceMs ?? nowMs);
      const awayAgoMs = nowMs - past.awayMs;
      const unsteadyForMs = awayAgoMs < crashLoopMs ? past.awayMs - past.unsteadySinceMs : 0;
      return { ...peer, awayAgoMs, unsteadyForMs, slowAgoMs: nowMs - past.slowMs, fullForMs };
    });
  }

  #pastOf(id: PeerId): Past {
    const never = Number.NEGATIVE_INFINITY;
    const past = this.#pasts.get(id) ?? {
      generation: undefined,
      awayMs: never,
      unsteadySinceMs: never,
      lostMs: undefined,
      slowMs: never,
      fullSinceMs: undefined,
    };
    this.#pasts.set(id, past);
    return past;
  }
}

function noteAway(past: Past, nowMs: number): void {
  if (nowMs - past.awayMs >= crashLoopMs) past.unsteadySinceMs = nowMs;
  past.awayMs = nowMs;
}
