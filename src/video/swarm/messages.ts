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
  u8,
  u16,
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import { groupProtocol } from '../../foundation/overlay/multicast/index.ts';
import { ringProtocol } from '../../foundation/overlay/ring/index.ts';
import { segmentMs } from '../stream/index.ts';
import { reserveFor } from './latency.ts';
import { fallbackSpreadMs } from './limits.ts';
import { trailing } from './trailing.ts';

/** The id of a viewer is its position on the ring of its site. This name stands for the peer instead. */
export const origin = 'origin';

/** The result of asking two STUN servers: no translation, one outer port, two, no response, or not measured. */
export const natClasses = ['unknown', 'open', 'stable', 'varying', 'blocked'] as const;
export type NatClass = (typeof natClasses)[number];

/** Complete segments: `count` sequence numbers, beginning with `from`. */
const run = record({ from: varint, count: varint });
export type Run = Infer<typeof run>;

export function runsInclude(runs: readonly Run[], sequence: number): boolean {
  return runs.some(({ from, count }) => sequence >= from && sequence < from + count);
}

/** Returns the time that a segment may take to reach a viewer that plays at this latency. */
export function budgetFor(latencyMs: number): number {
  return Math.max(0, latencyMs - segmentMs - reserveFor(latencyMs) - fallbackSpreadMs);
}

/** The copies of the stream that viewers get from outside their site, in thousandths, and the length of their stalls. */
const usage = record({ milliCopies: varint, stalledMs: varint });
export type Usage = Infer<typeof usage>;

/** The load of viewers in their last `countMs`. `latePieces` were fetched by HTTP although the viewer had a parent. */
const audience = record({ viewers: varint, pieces: varint, latePieces: varint });
export type Audience = Infer<typeof audience> & { readonly usage?: Usage | undefined };

/** The answer of a viewer when its ring is counted. */
export const ringCount = record({ audience, usage: trailing(usage) });

const media = {
  announce: variant(1, { announcement: bytes }),
  piece: variant(2, { rendition: u8, epoch: varint, sequence: varint, index: u16, bytes }),
} as const;
export const mediaMessage = union(media);
export type MediaMessage = Infer<typeof mediaMessage>;
export type Piece = Extract<MediaMessage, { kind: 'piece' }>;

const subscriptions = {
  /** Asks for all announcements and the pieces of one stripe, from the sequence number `from` on. */
  subscribe: variant(3, { rendition: u8, stripe: u8, from: varint }),
  unsubscribe: variant(4, { stripe: u8 }),
} as const;

/** The messages between two viewers. */
export const linkMessage = union({
  ...media,
  ...subscriptions,
  /** The sender has no slot for a subscription. */
  refuse: variant(5, { stripe: u8 }),
  have: variant(6, { rendition: u8, runs: list(run) }),
  want: variant(7, { rendition: u8, sequence: varint, pieces: list(u16) }),
  /** The times at which two pings arrive show the rate of the sender's uplink. */
  ping: variant(8, { number: varint }),
  pong: variant(9, { number: varint, arrivedMs: f64 }),
  keepAlive: variant(10, {}),
  ring: variant(11, { rendition: u8, message: ringProtocol.schema }),
  group: variant(12, { rendition: u8, message: groupProtocol.schema }),
  /** An offer or answer on its way through the ring: to its receiver, up to a peer, or down from one. */
  relay: variant(13, { to: text, signal: bytes, leg: oneOf(['ring', 'up', 'down']), visited: list(text) }),
});
export type LinkMessage = Infer<typeof linkMessage>;
export type Subscription = Extract<LinkMessage, { kind: keyof typeof subscriptions }>;

const toCoordinator = {
  /** The whole state of a viewer. A new coordinator rebuilds the trees from these. */
  report: variant(20, {
    rendition: u8,
    /**
     * For each stripe its parent: empty if it has none, undefined if another viewer of the site owns the stripe. The
     * list is empty until the viewer has a place on a ring.
     */
    parents: list(optional(text)),
    /** Number of stripe copies that it can send to other sites, and the time that this takes for one piece. */
    slots: u8,
    hopMs: varint,
    /** The time after its announcement by which it needs a segment. */
    budgetMs: varint,
    nat: oneOf(natClasses),
    /** Its whole ring if it owns stripe 0, and otherwise no viewer. A viewer of a file counts itself. */
    audience,
    /** Of a file: the next segment that it needs, and those that it has. */
    position: varint,
    runs: list(run),
    /** Covers the same viewers as `audience`. */
    usage: trailing(usage),
  }),
  /** The viewer's experience with a parent or source. `late`: it stays connected, but does not deliver in time. */
  rate: variant(21, { parent: text, outcome: oneOf(['connected', 'unreachable', 'lost', 'late']) }),
  /** `mayEnterRing`: if the receiver has no socket, another viewer of the site passes it on. */
  signal: variant(22, { to: text, signal: bytes, mayEnterRing: bool }),
} as const;
export const coordinatorRequest = union(toCoordinator);
export type CoordinatorRequest = Infer<typeof coordinatorRequest>;
export type Report = Extract<CoordinatorRequest, { kind: 'report' }>;
export type Outcome = Extract<CoordinatorRequest, { kind: 'rate' }>['outcome'];

const fromCoordinator = {
  /** Viewers in the rings of the receiver's site. An empty list means that it is the first. */
  contacts: variant(30, { rendition: u8, viewers: list(text) }),
  assign: variant(31, { rendition: u8, stripe: u8, parent: text }),
  /** Viewers that have the next segments of a file. */
  sources: variant(32, { local: list(text), remote: list(text) }),
  signal: variant(33, { to: text, signal: bytes }),
  /** Many viewers of the site are joining. The contacts follow later. */
  queued: variant(34, {}),
  /** The latency of new viewers, for one that joined a smaller audience. */
  latency: variant(35, { latencyMs: varint }),
} as const;
export const coordinatorOrder = union(fromCoordinator);
export type CoordinatorOrder = Infer<typeof coordinatorOrder>;

/** The messages of a viewer on its WebSocket. The first is `hello`. */
export const viewerMessage = union({
  /** With the `resumption` of an earlier `welcome`, the viewer keeps its id. */
  hello: variant(40, { publicKey: bytes, resumption: optional(bytes) }),
  ...subscriptions,
  ...toCoordinator,
});
export type ViewerMessage = Infer<typeof viewerMessage>;

/** The messages of a peer on the WebSocket of a viewer. */
export const hubMessage = union({
  /** Other viewers get the ticket. The resumption stays secret. A private stream adds the peer's time. */
  welcome: variant(41, { ticket: bytes, resumption: bytes, wallMs: trailing(f64) }),
  ...media,
  ...fromCoordinator,
});
export type HubMessage = Infer<typeof hubMessage>;
