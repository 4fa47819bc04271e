import { hashOf, mix } from '../hash.ts';
import { observersMax } from '../limits.ts';
import type { PeerInfo } from '../membership.ts';
import type { PeerTable } from '../peerTable.ts';

/**
 * Determines which peers observe each other. The present peers are arranged on several rings, each in a different
 * pseudo-random order, and the next peer on each ring observes a peer. (Rapid: such graphs are good expanders, so no
 * set of peers can be isolated unnoticed.) In a small system all peers observe each other. The result depends on the
 * view alone.
 */
export class ObserverRings {
  readonly #table: PeerTable;
  readonly #observers = new Map<number, readonly number[]>();
  #hashes: readonly number[] = [];
  #present: readonly PeerInfo[] = [];
  #changes = -1;

  constructor(table: PeerTable) {
    this.#table = table;
  }

  get count(): number {
    this.#refresh();
    return countOf(this.#present.length);
  }

  /** The generations that this peer observes. */
  subjects(): ReadonlySet<number> {
    this.#refresh();
    return new Set(this.#neighbours(this.#table.self, -1));
  }

  /** The observers of a generation, ring by ring. For a generation that is not present, those that it would have. */
  observers(generation: number): readonly number[] {
    this.#refresh();
    const known = this.#observers.get(generation);
    if (known !== undefined) return known;

    const peer = this.#table.byGeneration(generation);
    const found = peer === undefined ? [] : this.#neighbours(peer, 1);
    this.#observers.set(generation, found);
    return found;
  }

  #refresh(): void {
    if (this.#changes === this.#table.changes) return;
    this.#changes = this.#table.changes;
    this.#observers.clear();
    this.#present = this.#table.present();
    this.#hashes = this.#present.map(({ id }) => hashOf(id));
  }

  /** The neighbours of a peer on each ring; in a small system all other peers. */
  #neighbours(peer: PeerInfo, way: 1 | -1): number[] {
    const others = this.#present.filter(({ id }) => id !== peer.id);
    if (others.length <= observersMax) return others.map(({ generation }) => generation);
    return Array.from({ length: observersMax }, (_, circle) => this.#next(peer, circle, way));
  }

  /** The nearest present peer on a ring: clockwise if `way` is 1, counter-clockwise if it is -1. */
  #next(peer: PeerInfo, circle: number, way: 1 | -1): number {
    const from = mix(hashOf(peer.id), circle);
    let nearest = Number.POSITIVE_INFINITY;
    let found = peer.generation;
    for (let i = 0; i < this.#hashes.length; i++) {
      const place = mix(this.#hashes[i]!, circle);
      const distance = (way === 1 ? place - from : from - place) >>> 0;
      if (distance >= nearest || this.#present[i]!.id === peer.id) continue;
      nearest = distance;
      found = this.#present[i]!.generation;
    }

    return found;
  }
}

/** Number of observers of each peer in a system with `peers` peers. */
function countOf(peers: number): number {
  return Math.min(observersMax, Math.max(0, peers - 1));
}
