import type { NetworkConditions } from '../../foundation/world/simulated/index.ts';
import type { RingsOptions } from '../scenario.ts';
import { seededDraw } from '../seededDraw.ts';
import { networkOf, type RingLinks } from './ringLinks.ts';

/** The parts that ring peers run in addition to the ring. */
export interface RingPeerOptions {
  /** Gossip: a sample of the other peers, and averages over all. */
  readonly hasGossip: boolean;
  /** Multicast: messages to all peers, and their answers. */
  readonly hasGroups: boolean;
  /** Several virtual nodes behind one transport, instead of one position for each peer. */
  readonly hasSeats: boolean;
}

/** Only the ring. */
export const plainOutfit: RingPeerOptions = { hasGossip: false, hasGroups: false, hasSeats: false };

export interface RingOptions {
  /** Number of rings at the beginning. */
  readonly rings: number;
  /** The network, which decides which peers can never communicate. */
  readonly network: Partial<NetworkConditions>;
  readonly ringPeerOptions: RingPeerOptions;
}

/**
 * Draws the options of a run from the seed, but apart from the draws of its universe. So other events stay the same.
 */
export function shapeOf(rings: RingsOptions, seed: number): RingOptions {
  const count = seededDraw(seed, 'rings') < rings.oneRing ? 1 : 2 + Math.floor(seededDraw(seed, 'more') * 2);
  const hasSeats = seededDraw(seed, 'seats') < rings.seats;
  const outfit = {
    hasSeats,
    hasGossip: seededDraw(seed, 'gossip') < rings.gossip,
    // Multicast works only with one position for each peer.
    hasGroups: !hasSeats && seededDraw(seed, 'groups') < rings.groups,
  };
  return { rings: count, network: networkOf(linksOf(rings, seed), seed), ringPeerOptions: outfit };
}

function linksOf(rings: RingsOptions, seed: number): RingLinks {
  const kind = seededDraw(seed, 'network');
  if (kind < rings.allTalk) return 'all';
  if (kind < rings.allTalk + rings.translated) return 'translated';
  return seededDraw(seed, 'connectivity') < 0.5 ? 'nineInTen' : 'eightInTen';
}
