import type { Schema } from '../base/index.ts';
import type { EventType, PortType } from '../component/index.ts';
import { event, port } from '../component/index.ts';

/** Where a peer listens for other peers: `host:port`. */
export type Address = string;

/** A message to send, and the address of its receiver. */
export interface Outgoing<M> {
  readonly to: Address;
  readonly message: M;
}
/** A received message, and the address on which its sender listens. */
export interface Incoming<M> {
  readonly from: Address;
  readonly message: M;
}

/**
 * The port for the messages of one protocol between peers. A message may be lost, duplicated, delayed or reordered. One
 * that arrives is complete and unchanged. Messages to the same peer are sent together at the end of a turn. A peer may
 * send to itself.
 */
export type NetworkPort<M> = PortType<
  { readonly send: EventType<Outgoing<M>> },
  { readonly received: EventType<Incoming<M>> }
>;

/** A protocol: its port type, and what the transport needs to send its messages. */
export interface Protocol<M> {
  readonly name: string;
  /** Identifies the protocol in frames. Never reuse a tag. */
  readonly tag: number;
  readonly schema: Schema<M>;
  /**
   * True if messages may pass while one of the two peers belongs to no system yet. All other protocols require that
   * both peers belong to the same system.
   */
  readonly mayJoin: boolean;
  readonly port: NetworkPort<M>;
}

/** The protocols of a transport, by the names of its ports. */
// A protocol is invariant in its message type, so only `any` allows protocols with any messages.
// biome-ignore lint/suspicious/noExplicitAny: see above; TransportPorts restores each type.
export type Protocols = Readonly<Record<string, Protocol<any>>>;

/** Declares a protocol. Its port receives only messages with this tag. */
export function protocol<M>(
  name: string,
  tag: number,
  schema: Schema<M>,
  options?: { readonly mayJoin: boolean },
): Protocol<M> {
  const type = port(`network of ${name}`, {
    requests: { send: event<Outgoing<M>>() },
    indications: { received: event<Incoming<M>>() },
  });
  return { name, tag, schema, mayJoin: options?.mayJoin ?? false, port: type };
}

/** The state of connections to other peers. It is only a hint: the membership decides which peers are alive. */
export const Links = port('links', {
  requests: {
    /** Sets the system id that every frame carries. Frames of other systems are refused from now on (SYS-1). */
    setSystem: event<{ readonly systemId: string }>(),
  },
  indications: {
    up: event<{ readonly address: Address }>(),
    down: event<{ readonly address: Address; readonly reason: string }>(),
    /**
     * The peer at this address is in a long turn, or a large frame is being sent to or received from it. Answers may be
     * late by `lateMs`, but are not lost.
     */
    busy: event<{ readonly address: Address; readonly lateMs: number }>(),
    /** A frame from this address was refused, for example because its sender belongs to another system. */
    refused: event<{
      readonly address: Address;
      readonly reason: string;
      /** The id of the other system, if that is the reason. */
      readonly systemId?: string;
    }>(),
  },
});

/**
 * The system id of a peer that belongs to no system yet. Such a peer sends and receives only protocols with `mayJoin`.
 */
export const noSystemId = '0000000000000000';
