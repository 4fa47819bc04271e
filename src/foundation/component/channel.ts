import type { PayloadOf } from './event.ts';
import type { AnyPort, Outside, PortType } from './port.ts';

type EventsOf<P> = P extends PortType<infer Rq, infer In> ? In & Rq : never;
type FieldsOf<E, Name> = {
  readonly [Field in keyof PayloadOf<E> & string]: {
    readonly event: Name;
    readonly field: Field;
    readonly value: PayloadOf<E>[Field];
  };
}[keyof PayloadOf<E> & string];

/**
 * Which events a channel lets pass. In the direction of `event` only that event passes, and only if its `field` equals
 * `value` (compared like Map keys). The other direction is not filtered. Channels that select by the same field are
 * found in one lookup, however many there are.
 */
export type Select<P> = { readonly [K in keyof EventsOf<P>]: FieldsOf<EventsOf<P>[K], K> }[keyof EventsOf<P>];

/** Options of a channel. */
export interface ConnectOptions<P> {
  /** The events that pass. Default: all. */
  readonly select?: Select<P>;
}

/**
 * A channel between a provided and a required port. While it is held, or an end is unplugged, it keeps events in order,
 * up to a limit, and delivers them before any later ones when it is open again. All calls are idempotent.
 */
export interface Channel<P = AnyPort> {
  /** The channel's path, as in `peer/store.provides.kv -> peer/client.requires.kv`. */
  readonly path: string;
  readonly state: 'open' | 'held' | 'unplugged' | 'gone';
  /** Number of events that the channel keeps. */
  readonly waiting: number;
  hold(): void;
  resume(): void;
  /** Detaches one end. Events from the other end are kept for the next port that is plugged in. */
  unplug(end: 'provided' | 'required'): void;
  /** Connects a port to the unplugged end. Kept events are delivered unless the channel is held. */
  plug(port: Outside<P, '+'> | Outside<P, '-'>): void;
  /** Removes the channel for good, with the events that it keeps. Events that have already passed are still handled. */
  disconnect(): void;
}
