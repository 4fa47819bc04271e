import type { AudienceSummary, ShareScope, SiteReport } from '../../../management/httpApi/index.ts';

export const streamNamePattern = /^[a-z0-9][a-z0-9-]{0,62}$/;

export type LiveSource =
  | { readonly kind: 'test' }
  /** `url` is sealed in the record. */
  | { readonly kind: 'url'; readonly url: string }
  /** An encoder pushes SRT to this address of any peer. `passphrase` is sealed in the record. */
  | { readonly kind: 'srt'; readonly address: string; readonly passphrase: string }
  /** An encoder pushes RTMP to a loopback address of this peer. */
  | { readonly kind: 'listen'; readonly peer: string; readonly address: string };

/** A converted file. */
export interface FileSource {
  readonly kind: 'file';
  /** The SHA-256 of the index, which holds the renditions and all announcements. In hexadecimal. */
  readonly index: string;
  readonly durationMs: number;
  /** The size of all renditions. */
  readonly bytes: number;
}

/** The viewers in `range`, such as `203.0.113.0/25`, form the site `name`. With the name `off` they do not share. */
export interface SiteRange {
  readonly range: string;
  readonly name: string;
}

export interface StoredCaptions {
  readonly language: string;
  readonly label: string;
  /** WebVTT, compressed with Brotli, in Base64. */
  readonly packed: string;
}

/** A published stream. */
export interface Stream {
  readonly name: string;
  /** Random. It tells this stream from earlier ones with the same name. */
  readonly id: string;
  readonly source: LiveSource | FileSource;
  /** The requested heights of the renditions in pixels; empty for the defaults. */
  readonly heights: readonly number[];
  readonly share: ShareScope;
  /** In hexadecimal. The secret key is sealed in the record. */
  readonly publicKey: string;
  readonly secretKey: string;
  readonly isStopped: boolean;
  /** The peers in `copies` store its live segments. After its end, the source becomes a file. */
  readonly isRecorded?: boolean;
  readonly isEnded?: boolean;
  /** Only a private stream has one. It is random, and a new one revokes all links. */
  readonly linkSeries?: string;
  /** Missing if the stream was published below `levelFor.videoEvents`. Its viewers then report no usage. */
  readonly sites?: readonly SiteRange[];
  readonly title?: string;
  readonly captions?: readonly StoredCaptions[];
}

/** The manager's decisions about a stream. An empty name means that no peer has the role. */
export interface StreamPlacement {
  readonly id: string;
  readonly ingest: string;
  /** The video process that may ingest in this epoch. Its successor has lost the sequence, and needs a new epoch. */
  readonly ingestBootId: string;
  readonly epoch: number;
  readonly coordinator: string;
  /** The peers that must store the file, or record the live stream. */
  readonly copies: readonly string[];
  readonly originSlots: number;
  /** Number of top renditions that new viewers are not offered. */
  readonly droppedRenditions: number;
  /** New viewers are refused. */
  readonly isFull: boolean;
}

export interface PlacedStream {
  readonly stream: Stream;
  readonly placement: StreamPlacement;
}

/** A stream as one peer serves it. */
export interface StreamState {
  /** Number of renditions; 0 until this peer can serve the stream. */
  readonly renditions: number;
  /** The epoch of the newest live segment; 0 without one. */
  readonly epoch: number;
  /** This peer waits for an encoder to connect. */
  readonly isListening: boolean;
  /** This peer stores the whole file. */
  readonly hasCopy: boolean;
  /** Why its ingest or its copy fails; empty if it does not. */
  readonly problem: string;
  readonly counters: StreamCounters;
  /** Sentences about losses of the source that this peer ingests. */
  readonly notes?: readonly string[];
  /** Its SRT port. `receiving`: an encoder sends to it now. */
  readonly port?: 'closed' | 'open' | 'receiving';
  readonly recording?: RecordingState;
  /** Its live playlists have ended. */
  readonly hasEnded?: boolean;
}

/** The recording of a live stream on one peer. */
export interface RecordingState {
  readonly hasSegments: boolean;
  /** Why this peer does not record; empty if it does. */
  readonly problem: string;
  /** Present after the end, when this peer has the segments of all others. */
  readonly result?: FileSource | 'empty';
}

export interface StreamCounters {
  /** The bytes sent to viewers since the video process began to serve the stream, and their recent rate. */
  readonly originBytes: number;
  readonly originBytesPerSecond: number;
  /** The mean rate of the top rendition. */
  readonly mediaBytesPerSecond: number;
  readonly sockets: number;
  /** Only from the coordinator. */
  readonly audience?: AudienceSummary;
  readonly sites?: readonly SiteReport[];
}

/** The report of a peer that serves video. */
export interface VideoPeer {
  readonly peer: string;
  /** Identifies a run of its video process. */
  readonly bootId: string;
  readonly relay: string;
  /** The origin at which viewers reach its ingress, and its `stun:` URL. Empty if it has none. */
  readonly url: string;
  readonly stunUrl: string;
  /** Why it cannot run ffmpeg; empty if it can. */
  readonly ffmpegProblem: string;
  /** The disk space that files may still use. */
  readonly freeBytes: number;
  readonly budgetBytesPerSecond: number;
  /** By the id of the stream. */
  readonly streams: Readonly<Record<string, StreamState>>;
}

/** All streams, and the peers that are alive and serve video. */
export interface StreamSnapshot {
  readonly streams: readonly PlacedStream[];
  readonly peers: readonly VideoPeer[];
}

/** Returns the report with zeros for its counters and its free space. */
export function withoutCounters(report: VideoPeer): VideoPeer {
  const counters = { originBytes: 0, originBytesPerSecond: 0, mediaBytesPerSecond: 0, sockets: 0 };
  const streams = Object.entries(report.streams).map(([id, state]) => [id, { ...state, counters }] as const);
  return { ...report, freeBytes: 0, streams: Object.fromEntries(streams) };
}

export function unplaced({ id }: Pick<Stream, 'id'>): StreamPlacement {
  const roles = { ingest: '', ingestBootId: '', epoch: 0, coordinator: '', copies: [] };
  return { id, ...roles, originSlots: 1, droppedRenditions: 0, isFull: false };
}

/** A stopped file or recording is still stored, and its copies are replaced. */
export function needsVideoProcess({ isStopped, isRecorded = false, source }: Stream): boolean {
  return !isStopped || isRecorded || source.kind === 'file';
}

/** Returns the names of the peers that store the whole file. */
export function holdersOf({ id }: Pick<Stream, 'id'>, peers: readonly VideoPeer[]): readonly string[] {
  return peers.filter(({ streams }) => streams[id]?.hasCopy).map(({ peer }) => peer);
}

/** Undefined while the coordinator has not reported. */
export function audienceOf(
  { id, coordinator }: StreamPlacement,
  peers: readonly VideoPeer[],
): AudienceSummary | undefined {
  return peers.find(({ peer }) => peer === coordinator)?.streams[id]?.counters.audience;
}

/** A peer deletes its copy only after all the peers that should have one have reported theirs. */
export function isSurplusCopy(peer: string, { stream, placement }: PlacedStream, peers: readonly VideoPeer[]): boolean {
  const { copies } = placement;
  const holders = holdersOf(stream, peers);
  return copies.length > 0 && !copies.includes(peer) && copies.every((one) => holders.includes(one));
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    streams: Stream;
    streamPlacements: StreamPlacement;
    videoPeers: VideoPeer;
    videoStates: VideoPeer;
  }
}
