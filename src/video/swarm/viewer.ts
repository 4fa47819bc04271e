import { type Bytes, must } from '../../foundation/base/index.ts';
import type { Timeout } from '../../foundation/world/index.ts';
import {
  type Announcement,
  playlistSegments,
  type StreamInfo,
  segmentMs,
  stripeCount,
  stripeOf,
  stripes,
} from '../stream/index.ts';
import { Counters, type Source, type SwarmStats } from './counters.ts';
import type { ViewerHost } from './host.ts';
import { Latency, reserveFor } from './latency.ts';
import { httpTimeMargin, relaysMax, tickMs } from './limits.ts';
import type { Mechanisms } from './live/liveSession.ts';
import { budgetFor, type MediaMessage, type Piece } from './messages.ts';
import { Sharing } from './sharing.ts';
import { AnnouncementFetcher } from './transfer/announcementFetcher.ts';
import { Downlink, type Transfer } from './transfer/downlink.ts';
import { type Download, Downloads } from './transfer/downloads.ts';
import { Mirrors } from './transfer/mirrors.ts';
import { type Segment, Segments, type Verdict } from './transfer/segments.ts';

export interface ViewerOptions {
  readonly info: StreamInfo;
  /** False on mobile data: the viewer then receives from others, but sends nothing. */
  readonly mayUpload: boolean;
  readonly mechanisms?: Mechanisms;
  /** Called for each new announcement. */
  readonly onAnnouncement?: (announcement: Announcement) => void;
}

/** The weight of a new segment in the average rate of the stream. */
const rateGain = 0.2;

/** One viewer of a stream. It gives its player verified segments, from other viewers if possible and else from a peer. */
export class Viewer {
  readonly counters = new Counters();
  readonly latency: Latency;
  readonly #world: ViewerHost;
  readonly #options: ViewerOptions;
  readonly #segments: Segments;
  readonly #mirrors: Mirrors;
  readonly #announcements: AnnouncementFetcher;
  readonly #downlink: Downlink;
  readonly #downloads: Downloads;
  #sharing: Sharing | undefined;
  #rendition: number | undefined;
  /** The player's last request. */
  #request: Download | undefined;
  /** In bytes per second. */
  #streamRate = 1;
  #timeout: Timeout | undefined;

  constructor(world: ViewerHost, options: ViewerOptions) {
    const { info } = options;
    const session = () => this.#sharing?.session;
    this.#world = world;
    this.#options = options;
    this.latency = new Latency(() => world.nowMs(), info.latencyMs);
    this.#segments = new Segments(world.cryptography, info);
    this.#mirrors = new Mirrors(world, info.mirrors.length + 1, () => this.#sharing?.onMirrorChange());
    this.#downlink = new Downlink(info, this.#mirrors.rate);

    const announcementsHost = {
      isOwner: () => !session()?.isInRing || stripes.some((stripe) => session()?.fetchesForSite(stripe)),
      onAnnouncement: (announcement: Bytes) => void this.#receive({ kind: 'announce', announcement }, 'http'),
    };
    this.#announcements = new AnnouncementFetcher(world, announcementsHost, this.#mirrors, this.#segments);

    const downloadsHost = {
      isLive: info.isLive,
      reserveMs: () => reserveFor(this.latency.reachedMs),
      sharing: () => this.#sharing,
      onFetched: (piece: Piece) => this.#receive(piece, 'http') !== 'invalid',
    };
    const parts = { segments: this.#segments, mirrors: this.#mirrors, announcements: this.#announcements };
    this.#downloads = new Downloads(world, downloadsHost, parts);
  }

  get rendition(): number | undefined {
    return this.#rendition;
  }

  get stats(): SwarmStats {
    return this.counters.stats(this.#sharing?.links?.open.length ?? 0);
  }

  /** Without sharing it has no WebSocket and no links, and reveals its address to no other viewer. */
  setSharing(isOn: boolean): void {
    const isShared = isOn && this.#options.info.share !== 'off';
    if (isShared === (this.#sharing !== undefined)) return;
    this.#sharing?.stop();
    this.#sharing = isShared ? this.#createSharing() : undefined;
    this.#sharing?.select(this.#rendition, this.#request?.sequence ?? 0);
  }

  /** Follows a rendition; undefined stops all traffic. */
  select(rendition: number | undefined): void {
    if (rendition === this.#rendition) return;

    this.#rendition = rendition;
    this.#timeout?.cancel();
    this.#sharing?.select(rendition, this.#request?.sequence ?? 0);
    if (rendition === undefined) return;

    this.#downlink.onRenditionChange(this.#world.nowMs());
    this.#streamRate = must(this.#options.info.renditions[rendition], 'there is no such rendition').bandwidth / 8;
    this.#tick();
  }

  /** Returns the segments of the live playlist. */
  playlist(rendition: number): readonly Announcement[] {
    return this.#segments.timelines[rendition]?.last(playlistSegments) ?? [];
  }

  /** Gets a segment for the player, and selects its rendition. Returns a function that cancels the request. */
  request(download: Required<Download>): () => void {
    this.#request = download;
    this.select(download.rendition);
    this.#sharing?.session?.onRequest(download);

    const isAlone = this.#sharing?.session?.isInRing === false;
    return this.#downloads.add(download, isAlone && this.#downlink.beginProbe(download.rendition, this.#world.nowMs()));
  }

  /** Returns how much of a segment has arrived, and the time by which a player should judge its line. */
  transferOf({ rendition, sequence }: Pick<Download, 'rendition' | 'sequence'>): Transfer | undefined {
    const nowMs = this.#world.nowMs();
    const segment = this.#segments.get(rendition, sequence);
    return segment && this.#downlink.transferOf(segment, nowMs, (this.#request?.dueMs() ?? nowMs) - nowMs);
  }

  /** Gets another resource of the stream from a peer. */
  fetch(path: string, done: (body: Bytes | undefined) => void): void {
    this.#mirrors.fetch({ path }, done);
  }

  /** Decides between parents and plain HTTP (TV-4). */
  #checkPace(): void {
    const request = this.#request;
    const session = this.#sharing?.session;
    const segment = request && this.#segments.get(request.rendition, request.sequence);
    if (request === undefined || segment === undefined || request.rendition !== this.#rendition) return;

    const nowMs = this.#world.nowMs();
    const isWaiting = segment.missingCount > 0;
    const isTrickling = isWaiting && session?.hasAllParents && this.#downlink.checkTrickle(segment, nowMs);
    const leftMs = request.dueMs() - nowMs;
    const isLate = isWaiting && leftMs < reserveFor(this.latency.reachedMs);
    if (isTrickling || (isLate && this.#downlink.isSlowerThan(this.#streamRate, nowMs)))
      return session?.setKeepingUp?.(false);

    // The buffer is full, and HTTP could replace a whole segment that the parents fail to send.
    const { reachedMs } = this.latency;
    const rateMin = this.#streamRate * Math.max(1, (httpTimeMargin * segmentMs) / budgetFor(reachedMs));
    if (leftMs > reachedMs - 2 * segmentMs && !this.#downlink.isSlowerThan(rateMin, nowMs))
      session?.setKeepingUp?.(true);
  }

  #createSharing(): Sharing {
    const { info, mayUpload, mechanisms = {} } = this.#options;
    return new Sharing(this.#world, {
      info,
      mayUpload,
      mechanisms,
      segments: this.#segments,
      mirrors: this.#mirrors,
      latency: this.latency,
      counters: this.counters,
      downloads: this.#downloads,
      streamRate: () => this.#streamRate,
      receive: (message, source) => this.#receive(message, source),
      mayRelay: (segment, message) => {
        const index = message.kind === 'piece' ? message.index : segment.pieces.length;
        // The owner of each stripe broadcasts the announcement.
        return segment.relays[index]!++ < relaysMax * (message.kind === 'piece' ? 1 : stripeCount);
      },
    });
  }

  #tick(): void {
    this.#timeout = this.#world.after(tickMs, () => this.#tick());
    this.counters.tick(this.#world.nowMs());
    this.#sharing?.tick();
    if (!this.#options.info.isLive) return;

    this.#checkPace();
    // Without a parent, only polling finds a new segment.
    this.#announcements.checkLive(this.#rendition!, this.#sharing?.isFed !== true);
  }

  #receive(message: MediaMessage, source: Source): Verdict {
    const nowMs = this.#world.nowMs();
    const isPiece = message.kind === 'piece';
    const verdict = isPiece
      ? this.#segments.addPiece(message, nowMs)
      : this.#segments.addAnnouncement(message.announcement, nowMs);
    if (verdict === 'invalid') this.counters.rejected++;
    else if (isPiece) this.#count(message, source);
    if (typeof verdict === 'string' || !verdict.isNew) return verdict;

    this.#sharing?.onMedia(verdict.segment, message, source);
    if (!isPiece) this.#onAnnouncement(verdict.segment, source);
    else if (verdict.segment.missingCount === 0) this.#downloads.onComplete(verdict.segment);
    return verdict;
  }

  #count({ bytes, sequence, index }: Piece, source: Source): void {
    const atMs = this.#world.nowMs();
    this.counters.received[source] += bytes.length;
    if (source !== 'http') this.#downlink.onPiece({ atMs, bytes: bytes.length, stripe: stripeOf(sequence, index) });
    if (source === 'socket') this.#downloads.socketPieceMs = atMs;
  }

  #onAnnouncement(segment: Segment, source: Source): void {
    const { announcement, announcedMs } = segment;
    const isFromPeer = (stripe: number): boolean => this.#sharing?.session?.feederOf?.(stripe) === 'peer';
    if (source === 'socket' && stripes.every(isFromPeer)) segment.fetchedFromMs = announcedMs;

    const { rendition, sequence } = announcement;
    const { info, onAnnouncement } = this.#options;
    if (rendition === this.#rendition && info.isLive) {
      this.#streamRate += rateGain * (segment.rate - this.#streamRate);
      const isNewest = this.#segments.timelines[rendition]!.newest === announcement;
      const isForSite = stripes.some((stripe) => this.#sharing?.session?.fetchesForSite(stripe));
      // The site depends on an owner even if its own player is paused or far behind.
      const dueMs = (): number => announcedMs + this.latency.reachedMs - segmentMs;
      if (isNewest && isForSite) this.#downloads.add({ rendition, sequence, dueMs });
    }
    onAnnouncement?.(announcement);
  }
}
