import type { Timeout } from '../../../foundation/world/index.ts';
import { pieceBytes, stripes } from '../../stream/index.ts';
import type { ViewerHost } from '../host.ts';
import {
  downloadTickMs,
  fallbackMs,
  fallbackSpreadMs,
  httpFailuresMax,
  httpRetryMs,
  httpTimeMargin,
  pieceGapMsMax,
  pullRetryMs,
  remotePullMs,
  slowSourceMs,
  sourceWaitMs,
  tickMs,
} from '../limits.ts';
import type { Link, Links } from '../links.ts';
import { type Piece, runsInclude } from '../messages.ts';
import type { AnnouncementFetcher } from './announcementFetcher.ts';
import type { HttpRate } from './httpRate.ts';
import type { Mirrors } from './mirrors.ts';
import { PieceFetcher } from './pieceFetcher.ts';
import type { Segment, Segments } from './segments.ts';

/** A segment that is needed by some time. */
export interface Download {
  readonly rendition: number;
  readonly sequence: number;
  /** Returns the time at which the segment plays. It moves when the player stalls or pauses. */
  dueMs(): number;
  /** Gets the complete segment, or undefined if no peer delivers it. Missing: it is fetched for other viewers. */
  readonly done?: (segment: Segment | undefined) => void;
}

interface Progress {
  readonly startMs: number;
  /** The player is starting or seeking, so waiting for viewers causes no stall. */
  readonly isDueAtOnce: boolean;
  readonly isProbe: boolean;
  /** A random fraction, so that few viewers of a site fetch the same piece. */
  readonly jitter: number;
  nextPullMs: number;
  pulledFrom: Link | undefined;
  nextFetchMs: number;
  failures: number;
}

/** How the stripes reach a viewer. */
export interface Feeding {
  /** The time without a new piece after which a neighbour is asked. */
  readonly pullAfterMs: number;
  /** Whether a parent sends it each stripe. */
  readonly hasAllParents: boolean;
  /** Whether the stripe has no way to get here, so that waiting is useless. */
  isCutOff(stripe: number): boolean;
  /** Whether a parent or the ring sends it this stripe. */
  isFed(stripe: number): boolean;
  /** Returns where a live stripe is expected from. */
  feederOf?(stripe: number): 'peer' | 'ring' | 'parent';
}

/** The state of a viewer's sharing that decides how long a piece is waited for. */
export interface SharingState {
  readonly links: Links | undefined;
  readonly session: Feeding | undefined;
  readonly expectsSources: boolean;
  readonly awaitsFirstSources: boolean;
  feeds(stripe: number): boolean;
}

export interface DownloadsHost {
  readonly isLive: boolean;
  /** Returns how long before it plays a live segment should be complete. */
  reserveMs(): number;
  /** Returns undefined while the viewer does not share. */
  sharing(): SharingState | undefined;
  /** Returns false if the piece is invalid. */
  onFetched(piece: Piece): boolean;
}

/** Completes the segments that are needed: from neighbours while there is time, and then by HTTP (TV-4). */
export class Downloads {
  /** The arrival of the latest piece by WebSocket. */
  socketPieceMs = Number.NEGATIVE_INFINITY;
  readonly #world: ViewerHost;
  readonly #host: DownloadsHost;
  readonly #segments: Segments;
  readonly #rate: HttpRate;
  readonly #fetcher: PieceFetcher;
  readonly #announcements: AnnouncementFetcher;
  readonly #downloads = new Map<Download, Progress>();
  #timeout: Timeout | undefined;

  constructor(
    world: ViewerHost,
    host: DownloadsHost,
    parts: { segments: Segments; mirrors: Mirrors; announcements: AnnouncementFetcher },
  ) {
    this.#world = world;
    this.#host = host;
    this.#segments = parts.segments;
    this.#rate = parts.mirrors.rate;
    this.#fetcher = new PieceFetcher(world, parts.mirrors, host.onFetched);
    this.#announcements = parts.announcements;
  }

  /** Returns a function that cancels the download. With `isProbe` it uses HTTP at once, to measure the line. */
  add(download: Download, isProbe = false): () => void {
    const startMs = this.#world.nowMs();
    const jitter = this.#world.fraction();
    const isDueAtOnce = download.dueMs() - startMs < downloadTickMs;
    const progress = {
      startMs,
      isDueAtOnce,
      isProbe,
      jitter,
      nextPullMs: 0,
      pulledFrom: undefined,
      nextFetchMs: 0,
      failures: 0,
    };
    this.#downloads.set(download, progress);
    this.#schedule(0);
    return () => this.#cancel(download);
  }

  /** Returns the first segment for which a new parent should send this stripe. */
  firstLacking(rendition: number, stripe: number): number {
    const newest = this.#segments.timelines[rendition]!.newest?.sequence;
    const needed = [...this.#downloads.keys()].filter((one) => one.rendition === rendition);
    const from = Math.min(newest ?? 0, ...needed.map(({ sequence }) => sequence));

    // A parent would send the whole stripe again, over a line that may be full. A fallback fetches only the rest.
    const isLacking = (one: Segment): boolean =>
      one.lastStripeMs[stripe] === undefined &&
      this.#fetcher.unrequested(one).some((index) => one.stripeOf(index) === stripe);
    return this.#segments.from(rendition, from).find(isLacking)?.announcement.sequence ?? (newest ?? -1) + 1;
  }

  onComplete(segment: Segment): void {
    for (const download of [...this.#downloads.keys()])
      if (this.#segments.get(download.rendition, download.sequence) === segment) this.#end(download, segment);
  }

  /** Checks all downloads now. */
  check(): void {
    let delayMs = tickMs;
    for (const [download, progress] of [...this.#downloads]) {
      const calmMs = this.#calmMs(download);
      if (calmMs <= 0 || progress.isProbe) this.#advance(download, progress);
      delayMs = Math.min(delayMs, Math.max(calmMs, downloadTickMs));
    }
    this.#schedule(delayMs);
  }

  /** Returns the time for which a viewer without a ring just waits for its parents. */
  #calmMs(download: Download): number {
    const session = this.#host.sharing()?.session;
    const segment = this.#segments.get(download.rendition, download.sequence);
    if (!session?.hasAllParents || !segment?.missingCount) return 0;
    return this.#untilRemotePullMs(download, segment);
  }

  #untilRemotePullMs(download: Download, { missingCount }: Segment): number {
    const leadMs = this.#host.reserveMs() + fallbackSpreadMs + remotePullMs + this.#fetchMs(missingCount);
    return download.dueMs() - this.#world.nowMs() - leadMs;
  }

  #schedule(delayMs: number): void {
    this.#timeout?.cancel();
    this.#timeout = this.#downloads.size > 0 ? this.#world.after(delayMs, () => this.check()) : undefined;
  }

  #end(download: Download, segment: Segment | undefined): void {
    if (this.#downloads.delete(download)) download.done?.(segment);
  }

  #advance(download: Download, progress: Progress): void {
    const nowMs = this.#world.nowMs();
    const segment = this.#segments.get(download.rendition, download.sequence);
    if (segment === undefined) return this.#awaitAnnouncement(download, nowMs - progress.startMs);
    if (segment.missingCount === 0) return this.#end(download, segment);
    if (progress.failures >= httpFailuresMax) return this.#end(download, undefined);

    const isOwn = (index: number): boolean =>
      download.done !== undefined || this.#host.sharing()?.feeds(segment.stripeOf(index)) === true;
    const missing = this.#fetcher.unrequested(segment).filter(isOwn);
    if (missing.length === 0) return;

    const holder = this.#holderOf(download, progress);
    const late = this.#late(download, segment, missing, holder);
    if (late.length > 0 && nowMs >= progress.nextFetchMs) {
      if (progress.pulledFrom !== undefined && !this.#host.isLive)
        progress.pulledFrom.slowUntilMs = nowMs + slowSourceMs;
      return this.#fetch(segment, late, progress);
    }

    const quietMs = progress.pulledFrom === undefined ? (this.#host.sharing()?.session?.pullAfterMs ?? 0) : pullRetryMs;
    if (holder === undefined || nowMs < progress.nextPullMs || nowMs - segment.lastPieceMs < quietMs) return;

    const isEarly = !holder.isLocal && this.#untilRemotePullMs(download, segment) > 0;
    const pieces = missing.filter(
      (index) => !isEarly || !this.#host.sharing()?.session?.isFed(segment.stripeOf(index)),
    );
    if (pieces.length === 0) return;

    progress.nextPullMs = nowMs + pullRetryMs;
    progress.pulledFrom = holder;

    const { rendition, sequence } = download;
    this.#host.sharing()?.links?.send(holder, { kind: 'want', rendition, sequence, pieces });
  }

  #awaitAnnouncement(download: Download, waitedMs: number): void {
    const { rendition, sequence } = download;
    // A live segment was in the playlist, so it has left the window since.
    if (this.#host.isLive || waitedMs > httpFailuresMax * sourceWaitMs) return this.#end(download, undefined);
    this.#announcements.fetch(rendition, sequence);
  }

  /** Returns the pieces that must be fetched by HTTP now. */
  #late(download: Download, segment: Segment, missing: readonly number[], holder: Link | undefined): readonly number[] {
    const { startMs, isDueAtOnce, isProbe, jitter } = this.#downloads.get(download)!;
    const nowMs = this.#world.nowMs();
    const leftMs = download.dueMs() - nowMs;
    const fetchMs = this.#fetchMs(missing.length);
    const sharing = this.#host.sharing();
    if (sharing === undefined || isProbe) return missing;

    if (!this.#host.isLive) {
      const isShared = holder !== undefined || sharing.expectsSources || (sharing.awaitsFirstSources && !isDueAtOnce);
      const isLate = leftMs < fallbackMs + fetchMs && (!isDueAtOnce || nowMs - startMs > sourceWaitMs);
      return !isShared || isLate ? missing : [];
    }

    const { session } = sharing;
    if (session === undefined) return missing;
    if (segment.fetchedFromMs !== undefined && nowMs - segment.lastPieceMs < 2 * pieceGapMsMax) return [];

    const isLate = stripes.map((stripe) => {
      // Pieces of a subscription that has ended may still be under way.
      if (session.isCutOff(stripe) && !holder?.isLocal)
        return nowMs - this.socketPieceMs > pieceGapMsMax / 2 || leftMs < fallbackMs;

      // HTTP would compete for the line that a peer or the ring is using for the same pieces.
      const feeder = session.feederOf?.(stripe);
      const lastMs = feeder === 'peer' ? this.socketPieceMs : (segment.lastStripeMs[stripe] ?? 0);
      const isFlowing = feeder !== 'parent' && nowMs - Math.max(lastMs, segment.announcedMs) < pieceGapMsMax;
      const spreadMs = fallbackSpreadMs * (sharing.feeds(stripe) ? 1 : -jitter);
      return leftMs < this.#host.reserveMs() + spreadMs + (isFlowing ? 0 : fetchMs);
    });

    return missing.filter((index) => isLate[segment.stripeOf(index)]);
  }

  /** Returns a neighbour that has the segment: one of the same site if possible, and not the one asked last. */
  #holderOf({ rendition, sequence }: Download, { pulledFrom }: Progress): Link | undefined {
    const nowMs = this.#world.nowMs();
    let best: Link | undefined;
    let bestScore = -1;
    for (const link of this.#host.sharing()?.links?.open ?? []) {
      const { has, slowUntilMs, isLocal } = link;
      if (has.rendition !== rendition || slowUntilMs > nowMs || !runsInclude(has.runs, sequence)) continue;
      const score = (link === pulledFrom ? 0 : 2) + (isLocal ? 1 : 0) + this.#world.fraction();
      if (score > bestScore) {
        best = link;
        bestScore = score;
      }
    }

    return best;
  }

  #fetch(segment: Segment, indexes: readonly number[], progress: Progress): void {
    if (indexes.length === segment.pieces.length) segment.fetchedFromMs = this.#world.nowMs() + this.#rate.roundTripMs;

    this.#fetcher.fetch(segment, indexes, () => {
      const nowMs = this.#world.nowMs();
      if (nowMs >= progress.nextFetchMs) progress.nextFetchMs = nowMs + httpRetryMs * ++progress.failures;
    });
  }

  /** Returns the time to allow for fetching some pieces, after those that are under way. */
  #fetchMs(pieces: number): number {
    const rate = this.#rate.at(this.#world.nowMs()) ?? Number.POSITIVE_INFINITY;
    return (httpTimeMargin * 1_000 * (pieces + this.#fetcher.pending) * pieceBytes) / rate;
  }

  #cancel(download: Download): void {
    const { rendition, sequence } = download;
    const segment = this.#segments.get(rendition, sequence);
    if (!this.#downloads.delete(download) || segment === undefined) return;

    const isNeeded = [...this.#downloads.keys()].some(
      (one) => one.rendition === rendition && one.sequence === sequence,
    );
    if (!isNeeded) this.#fetcher.cancel(segment);
  }
}
