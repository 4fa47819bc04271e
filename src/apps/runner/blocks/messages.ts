import type { HandoverMessage } from '../../../foundation/network/index.ts';
import type { VolumeOrder, VolumeState } from '../../hosting/index.ts';
import type { PathOrder, SocketNote, StreamRequest, TrustedPeers } from '../links/index.ts';

/** The argument of the volume process. */
export interface BlockSettings {
  readonly self: string;
  /** The folders with all copies, and with the keys for TLS. The second is empty without TLS. */
  readonly stores: string;
  readonly keys: string;
}

/** The copies that this machine has. All others are closed. */
export interface CopiesOrder {
  readonly kind: 'copies';
  readonly volumes: readonly VolumeOrder[];
  readonly token: string;
  readonly peers: TrustedPeers;
}

/** Shows a volume, or its present state, at the file `path`. That ends when the file is deleted and no longer in use. */
export interface AttachOrder {
  readonly kind: 'attach';
  readonly id: string;
  readonly term: number;
  /** The writes to a `trial` reach no copy. `live` says that the file system has passed one (VOL-13). */
  readonly source: 'live' | 'snapshot' | 'trial';
  readonly path: string;
  /** The id of a restore point. A `live` volume returns to it first, and the other two show it. */
  readonly point?: string | undefined;
}

/** Takes a restore point, and holds the writes as long as the record says. The state shows the result. */
export interface PointOrder extends Pick<AttachOrder, 'id' | 'term'> {
  readonly kind: 'point';
  readonly point: string;
}

/** The last trial has found errors. The reply is `judged`, unless the term or the copy ends. */
export interface JudgeOrder extends Pick<AttachOrder, 'id' | 'term'> {
  readonly kind: 'judge';
  readonly isMountable: boolean;
}

/** From the runner to the volume process. */
export type BlockOrder =
  | CopiesOrder
  | AttachOrder
  | JudgeOrder
  | PointOrder
  | { readonly kind: 'disconnect'; readonly path: string }
  | { readonly kind: 'heartbeat' }
  | PathOrder
  | HandoverMessage<SocketNote>;

export type BlockReport =
  /** By id; missing: as before. This is also the heartbeat. */
  | { readonly kind: 'states'; readonly states?: Readonly<Record<string, VolumeState>> }
  /** `disconnected`: the device fails all requests. `detached` always comes last. */
  | { readonly kind: 'attached' | 'disconnected' | 'detached'; readonly path: string; readonly problem?: string }
  /** `isShared`: most copies have the same errors. */
  | { readonly kind: 'judged'; readonly id: string; readonly isShared: boolean }
  /** A line for the log of a service, by the name of its data. */
  | { readonly kind: 'log'; readonly name: string; readonly line: string }
  | StreamRequest;
