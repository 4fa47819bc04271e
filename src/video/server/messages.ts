import type { StreamSnapshot, VideoPeer } from '../../apps/hosting/index.ts';
import type { Converted } from './encoding/conversion.ts';

/** The settings of a video process. They do not change while it runs. */
export interface VideoSettings {
  /** The name of its peer. */
  readonly peer: string;
  /** The peer's folder for applications. */
  readonly apps: string;
  /** In a system with TLS ffmpeg runs only with isolation. */
  readonly isSecured: boolean;
  readonly budgetBytesPerSecond: number;
}

/** The desired state, with the secrets of the streams opened. The peer sends all of it each time. */
export interface VideoOrder extends StreamSnapshot {
  readonly kind: 'order';
  /** The ids of the streams whose files may stay. */
  readonly kept: readonly string[];
  /** The addresses of the runner's ingress and of its tunnel to other peers; empty while they are not open. */
  readonly ingress: string;
  readonly tunnel: string;
}

/** A request to convert an uploaded file into the segments of the stream with this id. */
export interface Conversion {
  readonly id: string;
  readonly path: string;
  readonly heights: readonly number[];
  /** In hexadecimal. */
  readonly secretKey: string;
}

export type VideoCommand =
  | VideoOrder
  | ({ readonly kind: 'convert' } & Conversion)
  | { readonly kind: 'cancel'; readonly id: string }
  /** Requests a report with this id. */
  | { readonly kind: 'measure'; readonly id: string };

export interface VideoReport extends Omit<VideoPeer, 'peer' | 'relay' | 'url' | 'stunUrl'> {
  /** `host:port` of its HTTP server. */
  readonly address: string;
  readonly hasStun: boolean;
}

export type VideoMessage =
  /** `id` is empty unless the report was requested. */
  | { readonly kind: 'report'; readonly id: string; readonly report: VideoReport }
  | { readonly kind: 'converted'; readonly id: string; readonly result: Converted };
