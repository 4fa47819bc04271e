import { bool, bytes, type Infer, key, list, optional, record, text, u32, union, variant } from '../../base/index.ts';
import { protocol } from '../../world/index.ts';

const range = record({ from: key, to: optional(key) });

/** Identifies a message: the address of the peer that sent it first, and its number there. */
export const messageId = record({ origin: text, number: u32 });
export type MessageId = Infer<typeof messageId>;

export const groupMessage = union({
  /**
   * Asks the receiver to deliver this message to the holders of `keys`: to itself, to the peers between it and `limit`,
   * and to the one at `limit` unless `isLimitTold`. Without a limit it is meant for the receiver only. `depth` counts
   * the messages on the way. If `timeoutMs` is not 0, the sender waits that long for an answer with the same `token`.
   */
  spread: variant(1, {
    id: messageId,
    topic: text,
    payload: bytes,
    keys: list(range),
    limit: optional(key),
    isLimitTold: bool,
    depth: u32,
    token: u32,
    timeoutMs: u32,
  }),
  /** The keys for which the message was delivered, and the answers. */
  gathered: variant(2, {
    token: u32,
    covered: list(range),
    answers: list(record({ from: text, value: bytes })),
  }),
});
export type GroupMessage = Infer<typeof groupMessage>;
export type Spread = Extract<GroupMessage, { kind: 'spread' }>;

export const groupProtocol = protocol('groups', 6, groupMessage, { mayJoin: true });
