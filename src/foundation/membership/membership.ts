import { type Bytes, type Infer, type Key, key, oneOf, record, text, u32 } from '../base/index.ts';
import { event, port } from '../component/index.ts';
import type { FirstMember } from './foundingMessages.ts';

/**
 * Identifies a peer: its name and the random incarnation of its data folder, as in `b#9f86d081884c7d65`. A wiped folder
 * gets a new incarnation and is a new peer, not bound by the promises of the old one.
 */
export type PeerId = string;

export const peerStatus = oneOf(['alive', 'suspected', 'dead', 'leaving', 'left']);
export type PeerStatus = Infer<typeof peerStatus>;

/** The information that every peer has about every other peer. */
export const peerInfo = record({
  id: text,
  name: text,
  /** The address for other peers. */
  address: text,
  /** The address for Redis clients and the one for HTTP; empty if there is none. */
  redis: text,
  http: text,
  /** The peer's position in the key space. */
  seat: key,
  status: peerStatus,
  /** Raised by the peer itself to correct what others say of it. The higher revision wins. */
  revision: u32,
  /**
   * Drawn at each start and after a removal. Agreements concern a generation, and a removed generation never comes
   * back.
   */
  generation: u32,
  /** The number of the view that removed this generation by agreement; 0 if it was not removed. */
  cut: u32,
  /** The peer's failure domains: its zone and its host; empty if not configured. */
  zone: text,
  host: text,
});
export type PeerInfo = Infer<typeof peerInfo>;

/** The peers as one peer sees them now, sorted by ring position. A view can be outdated; it is corrected over time. */
export interface View {
  readonly systemId: string;
  readonly self: PeerId;
  /** Number of agreed removals so far. Peers that are removed together count once. */
  readonly number: number;
  readonly peers: readonly PeerInfo[];
}

/** A small piece of information that spreads to all peers. For each topic the highest version wins. */
export interface Fact {
  readonly topic: Key;
  readonly version: number;
  readonly bytes: Bytes;
}

export const Membership = port('membership', {
  requests: {
    /** Spreads a fact to all peers, including those that join later. */
    publish: event<Fact>(),
    /**
     * Removes an obsolete fact. Each peer does so for itself, and receives the fact again while another peer has it.
     */
    forget: event<{ readonly topic: Key }>(),
    /** Emits the view and all facts again, for components that were connected late. */
    repeat: event<void>(),
    /** Announces that this peer is about to leave, so that it is assigned no new work (`leaving`). */
    prepareToLeave: event<void>(),
    /** Leaves the system for good (`left`). */
    leave: event<void>(),
  },
  indications: {
    /** The view changed. Also emitted once after the start. */
    view: event<View>(),
    hint: event<Fact>(),
    /**
     * This peer belongs to a system now. `isFounding`: it created the system and no fact was ever published in it, so
     * the first cell may still have to be created. `firstMembers`: this peer creates the first cell together with these
     * members, itself included.
     */
    joined: event<{
      readonly systemId: string;
      readonly isFounding: boolean;
      readonly firstMembers: readonly FirstMember[] | undefined;
    }>(),
    /**
     * Joining failed for good (`isFinal`), or has not succeeded yet and continues. `reason` is a sentence for people.
     */
    trouble: event<{ readonly reason: string; readonly isFinal: boolean }>(),
  },
});
