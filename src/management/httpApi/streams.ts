/** The viewers that exchange pieces: all, those behind one public address, or none. */
export const shareScopes = ['all', 'site', 'off'] as const;
export type ShareScope = (typeof shareScopes)[number];

/** The maximum size of one part of an uploaded video file. */
export const uploadPartBytes = 4 * 1024 * 1024;

/** The maximum size of one WebVTT file. */
export const captionBytesMax = 1024 * 1024;

/** The body of a request that changes a stream. Missing fields stay as they are. */
export interface StreamDetails {
  readonly title?: string | undefined;
  /** Each replaces the captions of its language. `text` is WebVTT; null removes them. */
  readonly captions?:
    | readonly { readonly language: string; readonly label?: string | undefined; readonly text: string | null }[]
    | undefined;
}

/** A link to a private stream. */
export interface StreamLink {
  /** The page on one peer; null while no peer serves the stream. */
  readonly url: string | null;
  /** `NAME~TOKEN`. It follows `/.tv/` on any peer, and is the `data-stream` of an embedded player. */
  readonly stream: string;
  readonly expiresAtMs: number;
}

/** The addresses to which an encoder can send. Each `url` contains the passphrase. */
export interface EncoderAccess {
  readonly udpPort: number;
  readonly urls: readonly { readonly peer: string; readonly url: string }[];
}

/** The present viewers of one site. */
export interface SiteReport {
  /** A site without a name has `#` and a hash of its address. */
  readonly name: string;
  readonly viewers: number;
  readonly rings: number;
  /** The copies of the stream that enter the site. */
  readonly copies: number;
  readonly stalledSeconds: number;
}

/** The body of a request that publishes a stream. */
export interface PublishRequest extends StreamDetails {
  readonly source:
    | { readonly kind: 'test' }
    /** An HLS or RTMP source. */
    | { readonly kind: 'url'; readonly url: string }
    /** A loopback address of the peer that gets the request, as `host:port`. An encoder pushes RTMP to it. */
    | { readonly kind: 'listen'; readonly address: string }
    /** The `host:port` at which each peer waits for an encoder that pushes SRT. */
    | { readonly kind: 'srt'; readonly address: string }
    /** The id under which a file was uploaded to the peer that gets the request. */
    | { readonly kind: 'file'; readonly upload: string };
  /** The heights of the renditions in pixels; missing or empty for the defaults. */
  readonly heights?: readonly number[];
  /** Default: `all`. */
  readonly share?: ShareScope;
  /** The live stream becomes a file at its end. */
  readonly isRecorded?: boolean | undefined;
  /** Only viewers with a link can watch. */
  readonly isPrivate?: boolean | undefined;
  /** Address ranges such as `203.0.113.0/25`, and their sites. Viewers of the site `off` do not share. */
  readonly sites?: readonly { readonly range: string; readonly name: string }[] | undefined;
}

/** The viewers of a stream, as their reports show them. The pieces are those of the last five seconds. */
export interface AudienceSummary {
  readonly viewers: number;
  readonly sites: number;
  readonly pieces: number;
  readonly latePieces: number;
}

/** A video stream. */
export interface StreamReport {
  readonly name: string;
  /**
   * `live`, or `ready` for a file: viewers can watch. `waiting`: for an encoder to connect. `failing`: `problem` says
   * why. `ending`: its recording is being completed. `ended`: it is over, without a recording.
   */
  readonly state: 'starting' | 'waiting' | 'live' | 'ready' | 'failing' | 'stopped' | 'ending' | 'ended';
  readonly problem: string;
  readonly source: PublishRequest['source']['kind'];
  readonly share: ShareScope;
  readonly isPrivate: boolean;
  /** Sentences about losses, such as dropped tracks. A file has them only in the response that publishes it. */
  readonly notes?: readonly string[];
  /** Only while a live stream is recorded: the running peers that record it, and why one does not. */
  readonly recording?: { readonly peers: readonly string[]; readonly problem: string };
  readonly title: string;
  /** The languages of its captions. */
  readonly captions: readonly string[];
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
  /** The named sites, and the largest of the others. */
  readonly bySite: readonly SiteReport[];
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
