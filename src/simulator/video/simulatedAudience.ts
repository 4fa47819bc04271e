import { type Bytes, bytesEqual } from '../../foundation/base/index.ts';
import type { Universe } from '../../foundation/world/simulated/index.ts';
import type { ShareScope } from '../../management/httpApi/index.ts';
import { Playback, type PlaybackOptions } from '../../video/playback/index.ts';
import { pieceBytes, segmentMs } from '../../video/stream/index.ts';
import type { LinkMessage, Mechanisms, Segment } from '../../video/swarm/index.ts';
import { type LineRates, Site } from './lines.ts';
import { Switchboard } from './simulatedConnection.ts';
import { SimulatedPeers } from './simulatedPeers.ts';
import { SimulatedViewer } from './simulatedViewer.ts';

export interface AudienceOptions {
  /** In bits per second. Default: one rendition of 664 kb/s. */
  readonly bandwidths?: readonly number[];
  readonly share?: ShareScope;
  /** Number of segments of a file. Default: the stream is live. */
  readonly segments?: number;
  readonly mechanisms?: Mechanisms;
}

/** How a hostile viewer treats the pieces that it sends. */
export type Misconduct = 'corrupts' | 'withholds';

export interface JoinOptions {
  readonly socketDelayMs?: number;
  readonly rendition?: PlaybackOptions['rendition'];
  /** Default: the one that the peers name. */
  readonly latencyMs?: number;
  readonly httpLosses?: SimulatedViewer['httpLosses'];
  readonly mayUpload?: boolean;
  readonly misconduct?: Misconduct | undefined;
}

/** A viewer of a run. */
export interface Watcher {
  readonly host: SimulatedViewer;
  readonly playback: Playback;
  readonly joinedMs: number;
  /** The bytes of the segments that it has played. */
  playedBytes: number;
  playedMs: number;
  /** Its longest stall when it left; undefined while it watches. */
  finalStallMs: number | undefined;
}

const fastLine: LineRates = { up: 12_500_000, down: 12_500_000 };

/** The viewers of one stream and its peers, in a simulated world. It checks each segment that is played (TV-1). */
export class SimulatedAudience {
  readonly universe: Universe;
  readonly peers: SimulatedPeers;
  readonly switchboard: Switchboard;
  /** All that ever joined. */
  readonly watchers: Watcher[] = [];
  readonly violations: string[] = [];
  /** Called for each segment that a viewer gets for playing. */
  onSegment: (segment: Segment) => void = () => undefined;
  readonly #options: AudienceOptions;
  #sites = 0;
  #known = { atMs: 0, sites: 0 };

  constructor(universe: Universe, options: AudienceOptions = {}) {
    const { bandwidths = [664_000], share = 'all', segments = 0 } = options;
    this.universe = universe;
    this.peers = new SimulatedPeers(universe, { bandwidths, share, segments });
    this.switchboard = new Switchboard(universe);
    this.#options = options;
  }

  get watching(): Watcher[] {
    return this.watchers.filter(({ finalStallMs }) => finalStallMs === undefined);
  }

  /** The bytes of one copy of the lowest rendition for a duration. */
  copyBytes(durationMs: number): number {
    return (this.peers.info().renditions[0]!.bandwidth * durationMs) / 8_000;
  }

  /** Runs for a duration, and returns the copies of the lowest rendition that the peers have sent in that time. */
  copiesIn(durationMs: number): number {
    const before = this.peers.sent.bytes;
    this.universe.runFor(durationMs);
    return (this.peers.sent.bytes - before) / this.copyBytes(durationMs);
  }

  addSite(rates: LineRates = fastLine, access: Site['access'] = 'open'): Site {
    return new Site(this.universe, `site${++this.#sites}`, rates, access);
  }

  join(
    site: Site,
    { rendition = 0, mayUpload = true, latencyMs, httpLosses, misconduct, socketDelayMs = 0 }: JoinOptions = {},
  ): Watcher {
    const host = new SimulatedViewer(this.universe, this.peers, this.switchboard, site);
    host.httpLosses = httpLosses;
    host.socketDelayMs = socketDelayMs;
    if (misconduct !== undefined) host.tamper = (message) => tampered(message, misconduct);

    const info = this.peers.info(this.#knownSites());
    const playback = new Playback(host, {
      info: { ...info, latencyMs: latencyMs ?? info.latencyMs },
      rendition,
      mayUpload,
      mechanisms: this.#options.mechanisms ?? {},
      onSegment: (segment) => this.#check(watcher, segment),
    });
    const watcher: Watcher = {
      host,
      playback,
      joinedMs: this.universe.nowMs,
      playedBytes: 0,
      playedMs: 0,
      finalStallMs: undefined,
    };
    this.watchers.push(watcher);
    return watcher;
  }

  leave(watcher: Watcher, isCrash: boolean): void {
    watcher.finalStallMs ??= watcher.playback.longestStallMs;
    watcher.host.stop(isCrash);
  }

  /** The peers learn the size of the audience with a delay. */
  #knownSites(): number {
    const { nowMs } = this.universe;
    if (nowMs - this.#known.atMs > segmentMs)
      this.#known = { atMs: nowMs, sites: this.peers.coordinator?.audience.sites ?? this.#known.sites };
    return this.#known.sites;
  }

  #check(watcher: Watcher, segment: Segment): void {
    const { announcement, pieces } = segment;
    const original = this.peers.segmentOf(announcement);
    const isOriginal = (piece: Bytes | undefined, i: number): boolean =>
      bytesEqual(piece!.subarray(0, 8), original!.subarray(i * pieceBytes, i * pieceBytes + 8));
    if (original === undefined || !pieces.every(isOriginal))
      this.violations.push(`TV-1: a viewer played segment ${announcement.sequence} with a forged piece`);
    watcher.playedBytes += announcement.size;
    watcher.playedMs += announcement.durationMs;
    this.onSegment(segment);
  }
}

/** The first byte of a piece is changed. Within a broadcast it follows a header of a few bytes. */
function tampered(message: LinkMessage, misconduct: Misconduct): LinkMessage | undefined {
  const flipped = (bytes: Bytes, at: number): Bytes => bytes.with(at, ~bytes[at]!);
  if (message.kind === 'piece')
    return misconduct === 'withholds' ? undefined : { ...message, bytes: flipped(message.bytes, 0) };
  if (message.kind !== 'group' || message.message.kind !== 'spread') return message;

  const { payload } = message.message;
  if (payload.length <= pieceBytes) return message;
  if (misconduct === 'withholds') return undefined;
  return { ...message, message: { ...message.message, payload: flipped(payload, payload.length - pieceBytes) } };
}
