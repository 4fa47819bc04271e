import { bytes, type Infer, list, record, text, union, variant, varint } from '../../base/index.ts';
import { protocol } from '../../world/index.ts';

/** An event: the number of its codec, and its encoded payload. */
export const item = record({ crossing: varint, payload: bytes });

/** Numbers of items that are not events of ports. */
export const crossings = {
  start: 0,
  stop: 1,
  /** An event for a reference of the receiving peer. */
  tell: 2,
  /** A reference that was given is no longer valid. */
  forget: 3,
  /** The first number for events of ports. */
  events: 4,
} as const;

export const told = record({ number: varint, event: bytes });
export const forgotten = record({ number: varint, reason: text });

/** `passage` identifies the connection's end that receives the message. Each remote component has one connection. */
export const ferryMessage = union({
  /** Create the component, unless it exists already. */
  open: variant(1, { passage: text, definition: text, init: bytes }),
  /** Events from number `first` on. All events below `received` have arrived. */
  items: variant(2, { passage: text, first: varint, received: varint, items: list(item) }),
  /** The component does not exist, or no longer. */
  gone: variant(3, { passage: text, reason: text }),
  /** The component is no longer needed. */
  close: variant(4, { passage: text }),
});

export type Item = Infer<typeof item>;
export type FerryMessage = Infer<typeof ferryMessage>;

export const ferryProtocol = protocol('ferry', 4, ferryMessage);
