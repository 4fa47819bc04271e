import { encode, type Infer, type Key, parse, record, text, u32, varint } from '../base/index.ts';
import type { Fact, PeerId, PeerInfo } from './membership.ts';
import { PeerFacts } from './peerFacts.ts';
import { isPresent } from './peerTable.ts';

/**
 * The feature level that this program supports. A level is what all peers of a system can do together. New messages and
 * new log entries belong to a level, and are used once every peer has announced that it supports this level. Level 0 is
 * that of the first release, whose peers announce nothing.
 */
export const featureLevel = 16;

/**
 * The program version that a peer announces (topic `version/ID`). Valid for that generation: the next start can run
 * another program.
 */
export const peerVersion = record({ generation: u32, program: text, level: varint });
export type PeerVersion = Infer<typeof peerVersion>;

/** The assumed version of a peer that has announced none. */
export const silentVersion: Omit<PeerVersion, 'generation'> = { program: '0.1.0', level: 0 };

const versionTopicPrefix = 'version/';
/** The level that the system has reached. Peers that do not support it are refused from then on. */
const levelTopic = 'level';

export function versionTopic(peer: PeerId): Key {
  return versionTopicPrefix + peer;
}

/** The fact by which a leader tells all peers that its cell uses a level. */
export function levelHint(level: number): Fact {
  return { topic: levelTopic, version: level, bytes: encode(varint, level) };
}

/** Whether a fact belongs to this module. */
export function isAboutVersions({ topic }: Fact): boolean {
  return topic === levelTopic || topic.startsWith(versionTopicPrefix);
}

/** A peer that has announced no version may be a new one whose announcement is still on its way. */
export function hasOlderPeer(needed: number, peers: readonly PeerInfo[], versions: Pick<PeerVersions, 'of'>): boolean {
  return peers.some(
    (peer) => isPresent(peer.status) && versions.of(peer).level > 0 && versions.of(peer).level < needed,
  );
}

export class PeerVersions {
  readonly #versions = new PeerFacts<PeerVersion>();
  #level = 0;

  /** The feature level that the system has reached. */
  get level(): number {
    return this.#level;
  }

  learn({ topic, bytes }: Fact): void {
    if (topic === levelTopic) {
      const level = parse(varint, bytes);
      if (level.ok) this.#level = Math.max(this.#level, level.value);
    } else if (topic.startsWith(versionTopicPrefix)) {
      const version = parse(peerVersion, bytes);
      if (version.ok) this.#versions.set(topic.slice(versionTopicPrefix.length), version.value);
    }
  }

  /** The version that the peer runs in its current generation. */
  of(peer: Pick<PeerInfo, 'id' | 'generation'>): Omit<PeerVersion, 'generation'> {
    return this.#versions.of(peer) ?? silentVersion;
  }

  removeStrangers(isKnown: (peer: PeerId) => boolean): readonly PeerId[] {
    return this.#versions.removeStrangers(isKnown);
  }
}
