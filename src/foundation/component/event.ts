import type { Schema } from '../base/index.ts';

declare const payload: unique symbol;

/**
 * An event of a port: a payload type, and a name at run time. With a schema the event can be sent to another thread or
 * peer.
 */
export interface EventType<P> {
  readonly [payload]?: (value: P) => P;
  readonly schema?: Schema<P>;
}

/**
 * Declares an event and the type of its payload: `event<{ key: string }>()`, `event()` without payload, or
 * `event(schema)` if it can also be sent to a component in a worker or on another peer.
 */
export function event(): EventType<void>;
export function event<P>(schema?: Schema<P>): EventType<P>;
export function event<P>(schema?: Schema<P>): EventType<P> {
  return schema === undefined ? {} : { schema };
}

/** Events of any types, by name: one direction of a port type. */
// An event type is invariant in its payload, so "any event" needs a type that every payload fits both ways.
// biome-ignore lint/suspicious/noExplicitAny: this is the one place where "whatever the payload" must be said.
export type AnyEvents = Readonly<Record<string, EventType<any>>>;
/** The payload type of an event. */
export type PayloadOf<E> = E extends EventType<infer P> ? P : never;
