import type { Bytes, Key } from '../foundation/base/index.ts';
import type { Fact, PeerId, View } from '../foundation/membership/index.ts';

const topicPrefix = 'health/';

/** The last report of each peer about its machine. They spread by gossip, so they need no majority. */
export class HealthFacts {
  readonly #facts = new Map<PeerId, Fact>();

  of(peer: PeerId): Bytes | undefined {
    return this.#facts.get(peer)?.bytes;
  }

  learn(fact: Fact): void {
    if (fact.topic.startsWith(topicPrefix)) this.#facts.set(fact.topic.slice(topicPrefix.length), fact);
  }

  /** After a restart the last version may not have arrived yet, so versions also follow the clock. */
  next(self: PeerId, bytes: Bytes, wallMs: number): Fact {
    const known = this.#facts.get(self)?.version ?? 0;
    return { topic: topicPrefix + self, version: Math.max(known + 1, Math.floor(wallMs)), bytes };
  }

  /** Removes the facts of peers that the view does not have, and returns their topics. */
  removeStrangers({ peers }: View): readonly Key[] {
    const known = new Set(peers.map(({ id }) => id));
    const strangers = [...this.#facts.keys()].filter((peer) => !known.has(peer));
    for (const peer of strangers) this.#facts.delete(peer);

    return strangers.map((peer) => topicPrefix + peer);
  }
}
