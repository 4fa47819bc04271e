import {
  bool,
  bytes,
  type Infer,
  key,
  list,
  optional,
  record,
  text,
  u8,
  u32,
  union,
  variant,
  varint,
} from '../base/index.ts';
import { protocol } from '../world/index.ts';
import { peerInfo } from './membership.ts';

const hint = record({ topic: key, version: varint, bytes });

/** The finding of one observer: see `Reports`. */
const word = record({ observer: u32, changes: varint });
/** The findings of a peer's observers, each under its own generation. */
const report = record({ generation: u32, revision: u32, words: list(word) });
export type Report = Infer<typeof report>;

/** An agreed removal: these generations leave together, and the view has this number afterwards. */
const cut = record({ number: u32, generations: list(u32) });
export type Cut = Infer<typeof cut>;

/** Recent changes, as the sender knows them. */
const news = record({ peers: list(peerInfo), facts: list(hint), reports: list(report), cuts: list(cut) });
export type News = Infer<typeof news>;

/** Identifies the set of voters by a number of 64 bits: peers with the same number have the same voters. */
const electorate = record({ high: u32, low: u32 });
export type Electorate = Infer<typeof electorate>;

/** The number of a voting round. The later round wins, then the coordinator with the higher generation. */
const ballot = record({ round: varint, coordinator: u32 });
export type Ballot = Infer<typeof ballot>;

const generations = list(u32);
const accepted = record({ ballot, generations });
export type Accepted = Infer<typeof accepted>;

/** The votes for a removal in the fast round: one bit for each voter, in the order of generations. */
const tally = record({ generations, voters: bytes });
export type Tally = Infer<typeof tally>;

export const overlayMessage = union({
  /**
   * The named peer cannot join. Asking again helps only if `isFinal` is false. The name is needed because the request
   * may have been delayed, and another peer may have the address by now.
   */
  refuse: variant(3, { peer: text, reason: text, isFinal: bool }),
  /** A peer asks to join. `systemId` is empty if it never belonged to a system. */
  join: variant(8, { info: peerInfo, systemId: text }),
  /** The answer of any peer that belongs to a system, with everything it knows. */
  welcome: variant(9, { systemId: text, news }),
  /**
   * Are you alive? `target` prevents an answer from another peer that took over the address. `isDoubted`: the sender
   * suspects you.
   */
  ping: variant(10, { sequence: varint, from: u32, target: u32, isDoubted: bool }),
  ack: variant(11, { sequence: varint }),
  /** Request for an indirect probe: only the link between sender and target may be broken. */
  pingFor: variant(12, { sequence: varint, target: u32 }),
  /** The result of an indirect probe: whether the target answered. */
  vouch: variant(13, { sequence: varint, isThere: bool }),
  news: variant(14, { news }),
  /** The digest of everything the sender knows. The receiver answers if its own digest differs. */
  digest: variant(15, { digest: u32, number: u32 }),
  sections: variant(16, { digests: list(u32) }),
  /** The sender's data in these sections. The receiver replies with its own. */
  difference: variant(17, { sections: list(u8), isReply: bool, news }),
  /** The sender has marked the receiver dead locally, as of this revision. */
  buried: variant(18, { generation: u32, revision: u32 }),
  /** The votes of the fast round that the sender knows. */
  votes: variant(19, { electorate, tallies: list(tally) }),
  prepare: variant(20, { electorate, ballot }),
  promise: variant(21, { electorate, ballot, voter: u32, accepted: optional(accepted) }),
  accept: variant(22, { electorate, ballot, generations }),
  accepted: variant(23, { electorate, ballot, voter: u32 }),
});
export type OverlayMessage = Infer<typeof overlayMessage>;
/** The messages by which voters agree on a removal. */
export type AgreementMessage = Extract<OverlayMessage, { readonly electorate: Electorate }>;

export const overlayProtocol = protocol('overlay', 1, overlayMessage, { mayJoin: true });
