import type { Address, World } from '../../world/index.ts';
import { comparisonsLeftOutMax, sectionsAtOnce } from '../limits.ts';
import type { News, OverlayMessage } from '../messages.ts';
import type { PeerTable } from '../peerTable.ts';
import type { Gossip } from './gossip.ts';

export interface AntiEntropyEffects {
  send(to: Address, message: OverlayMessage): void;
  learn(news: News): void;
  /** The other peer has the same data but counts more removals: the removed peers are back. */
  outnumbered(number: number): void;
}

/**
 * Synchronizes the knowledge of two peers. They compare one digest, then one digest a section, and then exchange the
 * sections that differ. This finds what gossip missed and reunites a partitioned system.
 */
export class AntiEntropy {
  readonly #world: World;
  readonly #table: PeerTable;
  readonly #gossip: Gossip;
  readonly #effects: AntiEntropyEffects;
  #leftOut = 0;

  constructor(world: World, table: PeerTable, gossip: Gossip, effects: AntiEntropyEffects) {
    this.#world = world;
    this.#table = table;
    this.#gossip = gossip;
    this.#effects = effects;
  }

  /** Compares with one random live peer, and with one dead peer if there is any: this heals partitions. */
  syncWithRandomPeer(): void {
    const isLeftOut = this.#gossip.isBusy && this.#leftOut < comparisonsLeftOutMax;
    this.#leftOut = isLeftOut ? this.#leftOut + 1 : 0;
    for (const pool of [isLeftOut ? [] : this.#table.others(), this.#table.dead()]) {
      const chosen = pool[Math.floor(this.#world.entropy.fraction() * pool.length)];
      if (chosen === undefined) continue;
      this.begin(chosen.address);
      const { generation, revision } = chosen;
      if (this.#table.isBuried(chosen.id)) this.#effects.send(chosen.address, { kind: 'buried', generation, revision });
    }
  }

  begin(to: Address): void {
    const { digests, number } = this.#table;
    this.#effects.send(to, { kind: 'digest', digest: digests.digest, number });
  }

  receive(from: Address, message: Extract<OverlayMessage, { kind: 'digest' | 'sections' | 'difference' }>): void {
    const { digests } = this.#table;
    if (message.kind === 'digest') {
      if (message.digest !== digests.digest)
        return this.#effects.send(from, { kind: 'sections', digests: digests.digests });
      if (message.number > this.#table.number) this.#effects.outnumbered(message.number);
      return;
    }

    if (message.kind === 'sections')
      return this.#tellDifference(from, this.#some(digests.different(message.digests)), false);

    // The reply contains what was known before the message: the other peer already knows what it has just sent.
    if (!message.isReply) this.#tellDifference(from, message.sections, true);
    this.#effects.learn(message.news);
  }

  /** Limits the number of sections: where many differ, gossip is already delivering most of the changes. */
  #some(digests: readonly number[]): readonly number[] {
    const from = Math.floor(this.#world.entropy.fraction() * digests.length);
    return [...digests.slice(from), ...digests.slice(0, from)].slice(0, sectionsAtOnce);
  }

  #tellDifference(to: Address, digests: readonly number[], isReply: boolean): void {
    const news = this.#gossip.within(new Set(digests));
    this.#effects.send(to, { kind: 'difference', sections: digests, isReply, news });
  }
}
