import type { ShareScope } from '../video/stream/index.ts';

/** The maximum size of one part of an uploaded video file. */
export const uploadPartBytes = 4 * 1024 * 1024;

/** The body of a request that publishes a stream. */
export interface PublishRequest {
  readonly source:
    | { readonly kind: 'test' }
    /** An HLS or RTMP source. */
    | { readonly kind: 'url'; readonly url: string }
    /** A loopback address of the peer that gets the request, as `host:port`. An encoder pushes RTMP to it. */
    | { readonly kind: 'listen'; readonly address: string }
    /** The id under which a file was uploaded to the peer that gets the request. */
    | { readonly kind: 'file'; readonly upload: string };
  /** The heights of the renditions in pixels; missing or empty for the defaults. */
  readonly heights?: readonly number[];
  /** Default: `all`. */
  readonly share?: ShareScope;
}

/** A video stream. */
export interface StreamReport {
  readonly name: string;
  /**
   * `live`, or `ready` for a file: viewers can watch. `waiting`: for an encoder to connect. `failing`: `problem` says
   * why.
   */
  readonly state: 'starting' | 'waiting' | 'live' | 'ready' | 'failing' | 'stopped';
  readonly problem: string;
  readonly source: PublishRequest['source']['kind'];
  readonly share: ShareScope;
  /** The length of a file; 0 if the stream is live. */
  readonly durationMs: number;
  /** The names of peers; empty if none has the role. */
  readonly ingest: string;
  readonly coordinator: string;
  readonly epoch: number;
  /** The peers that are alive and store the whole file. */
  readonly copies: readonly string[];
  /** The viewers that report to the coordinator, and their sites; null if the coordinator has not reported. */
  readonly viewers: number | null;
  readonly sites: number | null;
  /** The bytes that the peers that are alive have sent to viewers. */
  readonly originBytes: number;
  /** The rate at which the peers sent in the last 10 s, as a multiple of the top rendition; null if that is unknown. */
  readonly originCopies: number | null;
  readonly originSlots: number;
  /** Number of top renditions that new viewers are not offered, and whether new viewers are refused. */
  readonly droppedRenditions: number;
  readonly isFull: boolean;
  /** The page of the stream on each peer that serves it. That of the responding peer comes first. */
  readonly urls: readonly { readonly peer: string; readonly url: string }[];
}
