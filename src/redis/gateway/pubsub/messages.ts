import {
  bool,
  bytes,
  f64,
  type Infer,
  key,
  list,
  oneOf,
  optional,
  record,
  text,
  u32,
  union,
  variant,
  varint,
} from '../../../foundation/base/index.ts';
import { protocol } from '../../../foundation/world/index.ts';

/** Names one transfer of a peer's topics. `generation` is that of the peer, and `number` grows within it. */
const feedId = record({ generation: u32, number: varint });
export type FeedId = Infer<typeof feedId>;

/** Selects the clients that match every field that is set. */
const clientFilter = record({
  ids: optional(list(f64)),
  exceptId: optional(f64),
  type: optional(oneOf(['normal', 'pubsub', 'replica'])),
  address: optional(text),
  localAddress: optional(text),
  user: optional(key),
  space: optional(key),
});
export type ClientFilter = Infer<typeof clientFilter>;

/** The sender of a command, and the permissions that another user needs to see it. */
const commandOrigin = record({
  user: key,
  space: key,
  /** Missing if it may use keys that it does not name. */
  keys: optional(list(key)),
  usesChannels: bool,
});
export type CommandOrigin = Infer<typeof commandOrigin>;

const monitorLine = record({ origin: commandOrigin, text: key });
export type MonitorLine = Infer<typeof monitorLine>;

/** News and questions for the gateways of all peers. Those from tag 20 on need `levelFor.inspection`. */
const announcement = union({
  scriptsFlushed: variant(1, { space: key }),
  keyspaceEvents: variant(2, { flags: key }),
  pause: variant(3, { forMs: varint, isAll: bool }),
  unpause: variant(4, {}),
  memoryLimit: variant(5, { bytesMax: f64 }),
  /** Answered by a line for each client to which the action applied. `caller` is the id of the client that asks. */
  clients: variant(20, { filter: clientFilter, action: oneOf(['list', 'kill', 'timeout', 'error']), caller: f64 }),
  /** Answered by the entries, as JSON. */
  slowLog: variant(21, {}),
  slowLogReset: variant(22, {}),
  slowLogSetting: variant(23, { thresholdMicros: optional(f64), entriesMax: optional(varint) }),
  /** The sender has monitors. */
  monitor: variant(24, {}),
  /** For such a peer alone. `skipped` commands did not fit. */
  monitored: variant(25, { lines: list(monitorLine), skipped: varint }),
});
export type Announcement = Infer<typeof announcement>;

/** Messages between the gateways of two peers. Older peers ignore them. */
export const pubsubMessage = union({
  /** `id` grows within the sender's generation. `feed` is the one by which it filters; its number is 0 without one. */
  publish: variant(1, {
    generation: u32,
    id: varint,
    feed: feedId,
    messages: list(record({ channel: key, payload: bytes })),
  }),
  /** Asks for the number of subscribers of each topic. */
  count: variant(2, { id: varint, topics: list(key) }),
  /** Asks for the topics that `TopicSet.select` finds. */
  list: variant(3, { id: varint, filter: key }),
  /** The response to the three above: `counts` for the first two, `topics` for `list`. */
  result: variant(4, { id: varint, counts: list(varint), topics: list(key) }),
  /** Changes of the sender's topics, numbered from 1. With `isComplete` the receiver knows all of them. */
  changes: variant(5, { feed: feedId, sequence: varint, added: list(key), removed: list(key), isComplete: bool }),
  /** The last changes that were applied; 0 if the feed is unknown. */
  applied: variant(6, { feed: feedId, sequence: varint }),
  /** Answered by a `result` whose `topics` are the lines of the answer. */
  announce: variant(7, { id: varint, announcement }),
});
export type PubsubMessage = Infer<typeof pubsubMessage>;
export type MessageOf<K extends PubsubMessage['kind']> = PubsubMessage & { readonly kind: K };

export const pubsubProtocol = protocol('pubsub', 17, pubsubMessage);

export function isSameFeed(a: FeedId, b: FeedId): boolean {
  return a.generation === b.generation && a.number === b.number;
}
