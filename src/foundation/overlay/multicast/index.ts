/**
 * Multicast on the ring: one message to many peers, each of which gets it once, and their answers collected on the way
 * back.
 */
export type { Answer } from './answerCollector.ts';
export { allKeys, arc, type KeySet, keySetOf } from './keySet.ts';
export { groupProtocol } from './messages.ts';
export {
  type Delivered,
  type Gathered,
  type Message,
  Multicast,
  MulticastPeer,
  type MulticastPeerInit,
} from './multicast.ts';
