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
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import { answer } from './answer.ts';
import { keyRange } from './transactionName.ts';

/**
 * The argument of `SELFMAN CALL`, which the client library sends to the Redis port. Programs are upgraded apart from
 * peers, so tags and fields never change.
 */
export const clientRequest = union({
  /** Answered by `welcome`, or by `refused` with tag 0. It is the handshake and the heartbeat. */
  hello: variant(1, {}),
  /** Answered by `phase`. */
  phase: variant(3, { tag: varint }),
  /** `command` is an encoded `Command`. The other fields are those of the router's `Call`. */
  call: variant(2, {
    tag: varint,
    timeoutMs: varint,
    maxStalenessMs: optional(f64),
    isEventual: bool,
    commit: optional(oneOf(['votes', 'twoPhase'])),
    command: bytes,
  }),
});
export type ClientRequest = Infer<typeof clientRequest>;

/** The bulk reply to `SELFMAN CALL`. Replies come in any order. Except for `welcome` and `phase` they are the router's replies. */
export const clientReply = union({
  /** `systemId` is empty until the peer has joined. `bindsTokens`: resume tokens may name the system. */
  welcome: variant(1, { systemId: text, bindsTokens: bool }),
  /** The user's keys that cannot be committed now. Undefined while the peer finds that out. */
  phase: variant(5, { tag: varint, unavailable: optional(list(keyRange)) }),
  done: variant(2, { tag: varint, answer }),
  unknown: variant(3, { tag: varint, operation: record({ session: text, sequence: varint }) }),
  refused: variant(4, {
    tag: varint,
    reason: text,
    blockedBy: optional(oneOf(['locked', 'reserved', 'apart', 'denied'])),
  }),
});
export type ClientReply = Infer<typeof clientReply>;

/** The keys of `selfman/app` in a store, and the shard channels on which its instances call each other. */
export const appKeyPrefix = 'selfman:';
export const callChannelPrefix = `${appKeyPrefix}calls:`;
