/**
 * The ring: peers in the order of their positions, each key a few hops away. Its answers are hints: consensus decides
 * which peers hold a key.
 */
export { type Contact, contact, isBetween, isWithin } from './contact.ts';
export { lastHopsMax, successorsMax } from './limits.ts';
export type { MergingPace } from './merging.ts';
export { type RingMessage, ringProtocol } from './messages.ts';
export type { Phase } from './phase.ts';
export {
  type Replaced,
  Ring,
  type RingInit,
  RingPeer,
  type RingPeriods,
  type RingWorld,
  type Surroundings,
} from './ring.ts';
export type { Place, RingView } from './ringView.ts';
export type { Arity } from './routing/fingerTable.ts';
export type { Found } from './routing/lookups.ts';
export type { Manner } from './routing/routing.ts';
export { seatProtocol } from './virtualNodes/messages.ts';
export { rangesOf, VirtualNodePeer } from './virtualNodes/virtualNodes.ts';
