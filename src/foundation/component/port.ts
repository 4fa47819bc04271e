import type { AnyEvents, PayloadOf } from './event.ts';
import type { SubtypesHeard, SubtypesSaid } from './openEvent.ts';

/**
 * A port type is a service: requests travel to its provider, indications travel back. Its name appears in messages. Two
 * port types are the same only if they are the same value.
 */
export interface PortType<Rq extends AnyEvents, In extends AnyEvents> {
  readonly name: string;
  readonly requests: Rq;
  readonly indications: In;
}

/** A port type with any events. */
export type AnyPort = PortType<AnyEvents, AnyEvents>;
/** The ports that a definition provides or requires, by name. */
export type Ports = Readonly<Record<string, AnyPort>>;

// biome-ignore lint/complexity/noBannedTypes: a port without requests has no request names, which is what {} says.
type None = {};

/** Declares a port type. All types are inferred from the events. */
export function port<const Rq extends AnyEvents = None, const In extends AnyEvents = None>(
  name: string,
  events: { readonly requests?: Rq; readonly indications?: In },
): PortType<Rq, In> {
  return { name, requests: events.requests ?? ({} as Rq), indications: events.indications ?? ({} as In) };
}

type Handler<P> = (event: P) => void;
/** `port.on.name(handler)`: subscribes a handler to an incoming event. */
export type On<Es> = {
  readonly [K in keyof Es]: ((handler: Handler<PayloadOf<Es[K]>>) => void) & SubtypesHeard<Es[K]>;
};
/** `port.emit.name(event)`: sends an event to all connected components. */
export type Emit<Es> = {
  readonly [K in keyof Es]: (PayloadOf<Es[K]> extends void ? () => void : (event: PayloadOf<Es[K]>) => void) &
    SubtypesSaid<Es[K]>;
};

/** A port as its own component sees it: it receives the events of one direction and sends those of the other. */
export interface Inside<Hears, Says> {
  readonly on: On<Hears>;
  readonly emit: Emit<Says>;
}

/** A provided port as its component sees it: it receives requests and emits indications. */
export type InsideProvided<P> = P extends PortType<infer Rq, infer In> ? Inside<Rq, In> : never;
/** A required port as its component sees it: it emits requests and receives indications. */
export type InsideRequired<P> = P extends PortType<infer Rq, infer In> ? Inside<In, Rq> : never;

declare const polarity: unique symbol;

/** A port as the owner of its component sees it, to be connected. '+' provides the service, '-' requires it. */
export interface Outside<P, Polarity extends '+' | '-'> {
  readonly [polarity]?: Polarity;
  readonly type: P;
  /** The port's path, as in `peer/overlay.provides.membership`. */
  readonly path: string;
}
