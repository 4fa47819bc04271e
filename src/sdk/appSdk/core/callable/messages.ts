import {
  bool,
  type Infer,
  list,
  oneOf,
  optional,
  record,
  text,
  union,
  variant,
  varint,
} from '../../../../foundation/base/index.ts';
import { type CallError, callErrorKinds } from './callError.ts';

export const address = record({ type: text, name: text });

export const outcome = union({
  /** `text` is the encoded result, or the encoded exception of the handler. */
  returned: variant(1, { text }),
  thrown: variant(2, { text }),
  failed: variant(3, { problem: oneOf(callErrorKinds), text }),
  /** Messages of a lane were handled. `text` says why the next one has failed, if it has. */
  delivered: variant(4, { count: varint, isEmpty: bool, text: optional(text) }),
  /** The caller should look up the owner, and send the request again. */
  redirected: variant(5, { text }),
});
export type Outcome = Infer<typeof outcome>;

/** The messages between instances. Releases differ in their library, so tags and fields never change. */
const instanceMessage = union({
  request: variant(1, {
    /** Counts the requests of the sender. Those below `floor` are over, and so are earlier ones with this `slot`. */
    tag: varint,
    floor: varint,
    slot: varint,
    to: address,
    /** With `deliver`, `args` is the prefix of a lane. */
    action: oneOf(['call', 'delete', 'deliver']),
    method: text,
    args: text,
    /** Identifies a call that a handler makes, however often and wherever that handler runs. */
    nestedId: optional(text),
    /** Another copy may be under way, or may have been executed. */
    isRepeated: bool,
  }),
  /** `isFinal`: every copy of the request has this outcome. Otherwise this many `copies` have ended without effect. */
  response: variant(2, { tag: varint, outcome, isFinal: bool, copies: varint }),
  /** Each component of `path` waits for the next, and the last one for the request `tag`. */
  probe: variant(3, { id: text, tag: varint, to: address, path: list(address) }),
});
export type InstanceMessage = Infer<typeof instanceMessage>;
export type Request = Extract<InstanceMessage, { readonly kind: 'request' }>;
export type Response = Extract<InstanceMessage, { readonly kind: 'response' }>;
export type Probe = Extract<InstanceMessage, { readonly kind: 'probe' }>;

export const envelope = union({ messages: variant(1, { from: text, messages: list(instanceMessage) }) });

export function failed(problem: CallError['kind'], reason: string): Outcome {
  return { kind: 'failed', problem, text: reason };
}
