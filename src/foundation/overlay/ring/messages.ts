import { bool, type Infer, key, list, optional, text, u32, union, variant } from '../../base/index.ts';
import { protocol } from '../../world/index.ts';
import { contact } from './contact.ts';

/**
 * A lookup of a key's holder. `way` contains the addresses of the peers that passed it on, the origin first. With
 * `isBack` the answer returns over them, because it cannot be sent directly.
 */
const search = { key, origin: contact, token: u32, hops: u32, way: list(text), isBack: bool } as const;

/**
 * The messages of the relaxed ring (Mejias and Van Roy 2008), its routing and its pointers. A peer that wants a
 * position asks for it itself, so that every adopted peer was heard.
 */
export const ringMessage = union({
  /** Asks to become the receiver's predecessor. Also sent by a peer that has lost its successor. */
  join: variant(1, { self: contact }),
  /**
   * The receiver is now the sender's predecessor. Before that it was `predecessor`. `successors` are after the sender.
   */
  joinOk: variant(2, { self: contact, predecessor: contact, successors: list(contact) }),
  /** The receiver's position is not before the sender: ask `to` instead. */
  goTo: variant(3, { to: contact }),
  /** The sender has no successor itself at the moment. */
  tryLater: variant(4, {}),
  /** The sender is now the receiver's successor, instead of `former`. */
  newSuccessor: variant(5, { self: contact, former: contact, successors: list(contact) }),
  /** The sender is no longer on the receiver's branch or its predecessor, because it has a nearer successor. */
  goodbye: variant(6, { self: contact, nearer: optional(contact) }),
  /** There is a peer between the two: follow it instead, if it can be reached. */
  hint: variant(7, { nearer: contact }),
  /** Asks the receiver to become the sender's successor. */
  adopt: variant(8, { self: contact }),
  adopted: variant(9, { self: contact, successors: list(contact) }),
  /** Asks the sender's successor for its neighbours. */
  stabilise: variant(10, { self: contact, predecessor: optional(contact) }),
  neighbours: variant(11, { self: contact, predecessor: optional(contact), successors: list(contact) }),
  /**
   * Searches for the holder of a key. The sender is at `before`. `isLast` counts the hops since a peer took the next
   * one for the holder; 0 until then.
   */
  lookup: variant(12, { ...search, before: key, isLast: u32 }),
  /** Returns over `way`, from its end to its beginning. */
  found: variant(13, { token: u32, owner: contact, hops: u32, way: list(text) }),
  /** Asks for the peer 2^`doublings` positions after the receiver. The answer contains `index` again. */
  askPointer: variant(14, { doublings: u32, index: u32 }),
  /** The requested peer. The sender holds the keys after `before`. */
  pointer: variant(15, { index: u32, to: optional(contact), before: optional(key) }),
  /** This peer may be in another ring: search for its position in this one, from the receiver on. */
  detect: variant(16, { stranger: contact, fanOut: u32 }),
  /** Searches for a peer's position in this ring. A peer next to this position tells it so. */
  seekSeam: variant(17, { stranger: contact, fanOut: u32, hops: u32 }),
  /** In the sender's ring, the receiver belongs between these two peers, one of which is the sender. */
  tryMerge: variant(18, { self: contact, predecessor: contact, successor: contact, successors: list(contact) }),
  /** Asks whether the receiver is alive, and whether it is still the same peer. */
  ping: variant(19, { self: contact }),
  pong: variant(20, { self: contact, beside: list(contact) }),
  /** Asks whether the receiver hears `whom`, which `asker` does not. */
  vouchFor: variant(21, { whom: contact, asker: contact }),
  /**
   * The sender heard `whom` a moment ago; `beside` are its neighbours. `hops` counts the peers that passed this on
   * along a branch.
   */
  vouched: variant(22, { whom: contact, beside: list(contact), hops: u32 }),
  /** The sender leaves the ring. Only these peers are between it and the receiver. */
  leaving: variant(23, { self: contact, predecessor: optional(contact), successors: list(contact) }),
  /** The receiver took the sender for a peer on the way to this key, but its position is elsewhere. */
  badPointer: variant(40, { ...search, self: contact }),
  /** Asks for the next peers on the way to a key. With `isLast` the receiver is believed to be its holder. */
  askWay: variant(41, { key, token: u32, isLast: bool }),
  /**
   * `holds` is true if the sender holds the key itself. Otherwise these are the believed holder and the nearest peers
   * before it.
   */
  way: variant(42, { token: u32, holds: bool, holder: optional(contact), nearest: list(contact) }),
  /** Peers that joined and left. Pass this on to the peers 1, 2, 4 ... positions after the receiver, `ttl` of them. */
  news: variant(43, { ttl: u32, joined: list(contact), left: list(key) }),
  /** Asks for the peers after the receiver, from its full view. */
  askView: variant(44, {}),
  viewPage: variant(45, { contacts: list(contact) }),
  /** The digests of all parts of the sender's view. */
  viewDigest: variant(46, { digests: list(u32) }),
  /** The parts in which the views differ: the peers that the sender has there, and those that left. */
  viewPart: variant(47, { buckets: list(u32), contacts: list(contact), left: list(key), isAsking: bool }),
});
export type RingMessage = Infer<typeof ringMessage>;
export type RingMessageOf<K extends RingMessage['kind']> = Extract<RingMessage, { kind: K }>;

export const ringProtocol = protocol('ring', 5, ringMessage, { mayJoin: true });
