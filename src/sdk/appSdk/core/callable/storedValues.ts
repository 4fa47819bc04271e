import {
  type Bytes,
  encode,
  f64,
  type Infer,
  type Key,
  list,
  optional,
  parse,
  record,
  type Schema,
  text,
  union,
  variant,
  varint,
} from '../../../../foundation/base/index.ts';
import type { Expiry, SimpleCommand } from '../../../../store/command/index.ts';
import { address, outcome } from './messages.ts';

/*
 * The stored values of callable components, format 1. A stamp is a text that grows with each use in a range, also
 * over changes of its owner.
 */

const timer = record({ handler: text, id: text, atMs: f64, data: text, stamp: text, failures: varint });
export type Timer = Infer<typeof timer>;

const savedState = record({
  /** The state for its writer's version, then for earlier ones. */
  forms: list(record({ version: text, state: text })),
  /** The writer's version and all that it upgrades from. */
  versions: list(text),
});
export type SavedState = Infer<typeof savedState>;

const content = record({
  /** Missing until a handler has changed the initial state. */
  saved: optional(savedState),
  /** The earliest first. */
  timers: list(timer),
  /** The values that were set for this name, as JSON. */
  attributes: list(record({ name: text, value: text })),
});
export type Content = Infer<typeof content>;
export const noContent: Content = { saved: undefined, timers: [], attributes: [] };

/** Without an outcome here, it has a key of its own. */
const receipt = record({ slot: varint, tag: varint, outcome: optional(outcome) });
export type Receipt = Infer<typeof receipt>;

/** `atMs`: the log time of the caller's last receipt. */
const callerReceipts = record({ caller: text, atMs: f64, floor: varint, receipts: list(receipt) });
export type CallerReceipts = Infer<typeof callerReceipts>;

export const storedComponent = union({
  /** `stamp` is that of the commit, and `eventStamp` that of the last one with events. */
  component: variant(1, {
    name: text,
    stamp: text,
    eventStamp: optional(text),
    content,
    callers: list(callerReceipts),
  }),
});
export type StoredComponent = Infer<typeof storedComponent>;

export const storedMessage = union({ message: variant(1, { from: text, to: address, method: text, args: text }) });
export type StoredMessage = Infer<typeof storedMessage>;

const storedEvent = record({ event: text, payload: text });
export type StoredEvent = Infer<typeof storedEvent>;

/** The events of one commit. `previous` is the stamp of those before. */
export const storedEvents = union({
  events: variant(1, { name: text, stamp: text, previous: optional(text), events: list(storedEvent) }),
});
export type StoredEvents = Infer<typeof storedEvents>;

export function isEmpty({ saved, timers, attributes }: Content): boolean {
  return saved === undefined && timers.length === 0 && attributes.length === 0;
}

/** Undefined if the bytes are invalid: the application can write anything into its store. */
export function decoded<T>(schema: Schema<T>, bytes: Bytes): T | undefined {
  const parsed = parse(schema, bytes);
  return parsed.ok ? parsed.value : undefined;
}

export function putOf<T>(key: Key, schema: Schema<T>, value: T, lifetimeMs?: number): SimpleCommand {
  const expiry: Expiry = lifetimeMs === undefined ? { kind: 'never' } : { kind: 'after', afterMs: lifetimeMs };
  return { kind: 'put', key, value: encode(schema, value), when: { kind: 'always' }, expiry, returnPrevious: false };
}

export function deleteOf(key: Key): SimpleCommand {
  return { kind: 'delete', keys: [key] };
}
