import type { Bytes } from '../../foundation/base/index.ts';
import type { ShareScope } from '../../management/httpApi/index.ts';
import { hexOf } from './cryptography.ts';
import {
  fastRate,
  largeAudienceLatencyMs,
  largeAudienceSites,
  latencyMs,
  latencyToleranceMs,
  slowRate,
} from './limits.ts';

export interface Rendition {
  /** The peak rate, in bits per second. */
  readonly bandwidth: number;
  /** Both are 0 without video. */
  readonly width: number;
  readonly height: number;
  /** As in RFC 6381, for example `avc1.42c01e,mp4a.40.2`. */
  readonly codecs: string;
}

/** `waiting`: no encoder has sent yet. `paused`: the encoder is away. A file has `ended`. */
export type StreamPhase = 'waiting' | 'live' | 'paused' | 'ended';

/** The state of a stream, served as JSON also while there is nothing to play. */
export interface StreamStatus {
  readonly phase: StreamPhase;
  readonly title?: string;
  /** Whether the stream plays as a file now. */
  readonly hasRecording: boolean;
  /** As in `StreamInfo`, for a page that waits for the start. */
  readonly mirrors?: readonly string[];
}

/** The public description of a stream, served as JSON. */
export interface StreamInfo {
  readonly name: string;
  readonly isLive: boolean;
  readonly phase?: StreamPhase;
  /** Number of segments of a file; 0 if it is live. The first has sequence number 0. */
  readonly segments: number;
  /** Verifies announcements and tickets. In hexadecimal. */
  readonly publicKey: string;
  readonly share: ShareScope;
  /** The lowest rate first. */
  readonly renditions: readonly Rendition[];
  /** The distance from the live edge at which a new viewer plays. */
  readonly latencyMs: number;
  /** The URLs of this stream on the other peers, each ending in `/`. */
  readonly mirrors: readonly string[];
  /** The STUN servers of up to two peers, as `stun:host:port`. */
  readonly stunUrls: readonly string[];
  /** Plain text. */
  readonly title?: string;
  /** WebVTT files. `path` is relative to the stream. */
  readonly captions?: readonly { readonly language: string; readonly label: string; readonly path: string }[];
  /** Whether all peers understand the usage in a viewer's report. */
  readonly countsUsage?: boolean;
}

export function latencyFor(sites: number): number {
  return sites > largeAudienceSites ? largeAudienceLatencyMs : latencyMs;
}

/**
 * Returns the speed that brings a live player back to its latency. After a pause of the source it resumes at the live
 * edge, where no time is left for other viewers to deliver.
 */
export function playbackRateFor(presentMs: number, targetMs: number): number {
  if (presentMs < targetMs - latencyToleranceMs) return slowRate;
  return presentMs > targetMs + latencyToleranceMs ? fastRate : 1;
}

/** The resources of a stream, relative to `/.tv/NAME/`. */
export const streamPaths = {
  info: 'stream.json',
  status: 'status.json',
  master: 'master.m3u8',
  socket: 'socket',
  captions: (language: string): string => `${language}.vtt`,
  playlist: (rendition: number): string => `${rendition}.m3u8`,
  /**
   * Up to `announcementsPerPage` announcements from a sequence number on. A live stream returns only those of its
   * playlist.
   */
  announcements: (rendition: number, from: number): string => `${rendition}.announcements?from=${from}`,
  init: (hash: Bytes): string => `${hexOf(hash)}.mp4`,
  /** Supports requests for one byte range. */
  segment: (hash: Bytes): string => `${hexOf(hash)}.m4s`,
} as const;
