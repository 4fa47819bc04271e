import {
  bool,
  bytes,
  f64,
  type Infer,
  list,
  oneOf,
  optional,
  record,
  text,
  u32,
  union,
  variant,
  varint,
} from '../../base/index.ts';
import { pathKinds } from './pathTable.ts';

/** The state of the link from one peer to another. */
const linkState = record({
  to: text,
  /** Missing if no path works. */
  path: optional(record({ kind: oneOf(pathKinds), via: optional(text), roundTripMs: f64 })),
  /** Why the last attempt to dial that peer failed; missing if it succeeded. */
  dialError: optional(text),
  /** The IP address from which that peer's connections arrive; missing if none does. */
  seenAs: optional(text),
});
export type LinkState = Infer<typeof linkState>;

const query = union({
  /** Asks whether the receiver can forward to a peer. The reply is `reachable`. */
  canReach: variant(1, { peer: text }),
  /** Asks for a connection to the port of a peer. The reply is `ticket`. */
  forward: variant(2, { peer: text }),
  /** The reply is `links`. */
  links: variant(3, {}),
  /** Asks whether an IP address belongs to the receiver's machine. The reply is `ownership`. */
  hasAddress: variant(4, { address: text }),
});
export type Query = Infer<typeof query>;

const reply = union({
  refused: variant(0, {}),
  reachable: variant(1, { roundTripMs: f64 }),
  ticket: variant(2, { ticket: text }),
  links: variant(3, { links: list(linkState) }),
  ownership: variant(4, { isOwn: bool }),
});
export type Reply = Infer<typeof reply>;

/**
 * On the wire each message follows its length. `isUsed`: the sender needs the channel to stay open. `isBlocked`: it
 * cannot make new connections on this path. `padding` makes a packet of full size, and the pong repeats it.
 */
export const channelMessage = union({
  /** The first message of the peer that opens the channel. The first `pong` accepts it. */
  hello: variant(1, { systemId: text, from: text, to: text, channel: text, via: optional(text), padding: bytes }),
  /** Only the peer that opened the channel pings. It passes on its last measurement. */
  ping: variant(2, { roundTripMs: f64, isBlocked: bool, padding: bytes }),
  pong: variant(3, { isUsed: bool, isBlocked: bool, padding: bytes }),
  /** Asks the receiver to dial the sender's port, and to serve that connection as if it had accepted it. */
  dialBack: variant(4, { ticket: text }),
  query: variant(5, { id: varint, query }),
  reply: variant(6, { id: varint, reply }),
  /** Passes on the busy signal of a third peer. */
  busy: variant(7, { peer: text, turn: u32 }),
  /** The sender's wall clock. The peer that opened the channel sends it, and the other one replies with its own. */
  clock: variant(8, { wallMs: f64 }),
});
export type ChannelMessage = Infer<typeof channelMessage>;
