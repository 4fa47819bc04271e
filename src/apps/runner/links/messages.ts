import type { Paths, Service } from '../../../foundation/network/protocol/index.ts';

/** The streams that end in the runner, and in its volume process. */
export type ChildService = Extract<Service, 'runner' | 'volume'>;

/** The paths to other peers. */
export interface PathOrder {
  readonly kind: 'paths';
  readonly paths: Paths;
  /** The running peers with a version before 0.5.0. Their runners have ports of their own. */
  readonly olderPeers: readonly string[];
}

export type StreamRequest =
  /** Asks for a connection to the port of a peer that the runner cannot dial. */
  | { readonly kind: 'connect'; readonly request: number; readonly peer: string }
  /** The channels that have streams of the runner. */
  | { readonly kind: 'use'; readonly channels: readonly string[] };

/** Comes with a socket that the peer port has accepted, or answers a `connect`. */
export type SocketNote =
  | { readonly kind: 'accepted'; readonly service: ChildService; readonly channel: string }
  | { readonly kind: 'connected'; readonly request: number; readonly channel: string }
  | { readonly kind: 'unreachable'; readonly request: number };
