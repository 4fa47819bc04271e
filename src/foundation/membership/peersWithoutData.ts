import { encode, type Key, parse, u32 } from '../base/index.ts';
import type { Fact, PeerId, PeerInfo, View } from './membership.ts';
import { PeerFacts } from './peerFacts.ts';

const topicPrefix = 'withoutData/';

export function withoutDataTopic(peer: PeerId): Key {
  return topicPrefix + peer;
}

/**
 * The fact by which a peer announces that it holds no data in this generation. Its next start can be an ordinary one.
 */
export function withoutDataHint({ id, generation }: Pick<PeerInfo, 'id' | 'generation'>, version: number): Fact {
  return { topic: withoutDataTopic(id), version, bytes: encode(u32, generation) };
}

/** Whether a fact belongs to this module. */
export function isAboutData({ topic }: Fact): boolean {
  return topic.startsWith(topicPrefix);
}

/** The peers that only send requests. Cells neither give them copies nor expect any from them. */
export class PeersWithoutData {
  readonly #facts = new PeerFacts();

  learn(fact: Fact): void {
    if (!isAboutData(fact)) return;
    const generation = parse(u32, fact.bytes);
    if (generation.ok) this.#facts.set(fact.topic.slice(topicPrefix.length), { generation: generation.value });
  }

  has(peer: Pick<PeerInfo, 'id' | 'generation'>): boolean {
    return this.#facts.of(peer) !== undefined;
  }

  /** The view without these peers: the peers that can hold a cell. */
  leaveOut(view: View): View {
    return this.#facts.isEmpty ? view : { ...view, peers: view.peers.filter((peer) => !this.has(peer)) };
  }

  removeStrangers(isKnown: (peer: PeerId) => boolean): readonly PeerId[] {
    return this.#facts.removeStrangers(isKnown);
  }
}
