import { peersMax } from './limits.ts';
import type { PeerId, PeerInfo } from './membership.ts';

/**
 * Facts that peers published about themselves. Each is valid for one generation only: the next start of the peer can
 * differ.
 */
export class PeerFacts<Fact extends { readonly generation: number }> {
  readonly #facts = new Map<PeerId, Fact>();

  get isEmpty(): boolean {
    return this.#facts.size === 0;
  }

  set(peer: PeerId, fact: Fact): void {
    this.#facts.set(peer, fact);
  }

  /** The fact that the peer published in its current generation. */
  of({ id, generation }: Pick<PeerInfo, 'id' | 'generation'>): Fact | undefined {
    const fact = this.#facts.get(id);
    return fact?.generation === generation ? fact : undefined;
  }

  /**
   * Removes the facts of unknown peers and returns those peers. Runs only when there are too many, because a fact can
   * arrive before its peer.
   */
  removeStrangers(isKnown: (peer: PeerId) => boolean): readonly PeerId[] {
    if (this.#facts.size <= peersMax) return [];
    const strangers = [...this.#facts.keys()].filter((id) => !isKnown(id));
    for (const id of strangers) this.#facts.delete(id);
    return strangers;
  }
}
