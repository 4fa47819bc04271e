import type { Bytes } from '../../../base/index.ts';
import type { Timeout } from '../../../world/index.ts';
import { pieceBytes, piecesOf, streamPaths, stripeOf, stripes } from '../../stream/index.ts';
import type { ViewerHost } from '../host.ts';
import {
  downloadTickMs,
  fallbackMs,
  fallbackSpreadMs,
  httpFailuresMax,
  httpRetryMs,
  pullRetryMs,
  remotePullMs,
  slowSourceMs,
  sourceWaitMs,
  tickMs,
} from '../limits.ts';
import type { Link, Links } from '../links.ts';
import { type Piece, runsInclude } from '../messages.ts';
import type { AnnouncementFetcher } from './announcementFetcher.ts';
import type { Mirrors } from './mirrors.ts';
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
  /** A random fraction, so that few viewers of a site fetch the same piece. */
  readonly jitter: number;
  nextPullMs: number;
  pulledFrom: Link | undefined;
  nextFetchMs: number;
  failures: number;
}

/** The state of a viewer's sharing that decides how long a piece is waited for. */
export interface SharingState {
  readonly links: Links | undefined;
  readonly session:
    | {
        readonly pullAfterMs: number;
        readonly hasAllParents: boolean;
        isCutOff(stripe: number): boolean;
        isFed(stripe: number): boolean;
      }
    | undefined;
  readonly expectsSources: boolean;
  feeds(stripe: number): boolean;
}

export interface DownloadsHost {
  readonly isLive: boolean;
  /** Returns undefined while the viewer does not share. */
  sharing(): SharingState | undefined;
  /** Returns false if the piece is invalid. */
  onFetched(piece: Piece): boolean;
}

/** Completes the segments that are needed: from neighbours while there is time, and then by HTTP (TV-4). */
export class Downloads {
  readonly #world: ViewerHost;
  readonly #host: DownloadsHost;
  readonly #segments: Segments;
  readonly #mirrors: Mirrors;
  readonly #announcements: AnnouncementFetcher;
  readonly #downloads = new Map<Download, Progress>();
  /** The pieces that HTTP requests are fetching. */
  readonly #fetching = new Map<Segment, Set<number>>();
  #timeout: Timeout | undefined;

  constructor(
    world: ViewerHost,
    host: DownloadsHost,
    parts: { segments: Segments; mirrors: Mirrors; announcements: AnnouncementFetcher },
  ) {
    this.#world = world;
    this.#host = host;
    this.#segments = parts.segments;
    this.#mirrors = parts.mirrors;
    this.#announcements = parts.announcements;
  }

  /** Returns a function that cancels the download. */
  add(download: Download): () => void {
    const startMs = this.#world.nowMs();
    const jitter = this.#world.fraction();
    const isDueAtOnce = download.dueMs() - startMs < downloadTickMs;
    const progress = {
      startMs,
      isDueAtOnce,
      jitter,
      nextPullMs: 0,
      pulledFrom: undefined,
      nextFetchMs: 0,
      failures: 0,
    };
    this.#downloads.set(download, progress);
    this.#schedule(0);
    return () => void this.#downloads.delete(download);
  }

  /** Returns the first segment for which a new parent should send this stripe. */
  firstLacking(rendition: number, stripe: number): number {
    const newest = this.#segments.timelines[rendition]!.newest?.sequence;
    const needed = [...this.#downloads.keys()].filter((one) => one.rendition === rendition);
    const from = Math.min(newest ?? 0, ...needed.map(({ sequence }) => sequence));
    const isLacking = (one: Segment): boolean => one.lacks(stripe) && !this.#fetching.get(one)?.has(stripe);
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
      if (calmMs <= 0) this.#advance(download, progress);
      delayMs = Math.min(delayMs, Math.max(calmMs, downloadTickMs));
    }
    this.#schedule(delayMs);
  }

  /** Returns the time for which a viewer without a ring just waits for its parents. */
  #calmMs(download: Download): number {
    const session = this.#host.sharing()?.session;
    const segment = this.#segments.get(download.rendition, download.sequence);
    if (!session?.hasAllParents || !segment?.missingCount) return 0;
    return download.dueMs() - this.#world.nowMs() - fallbackMs - fallbackSpreadMs - remotePullMs;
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

    const fetching = this.#fetching.get(segment);
    const missing = segment.missing().filter((index) => {
      const isOwn = download.done !== undefined || this.#host.sharing()?.feeds(segment.stripeOf(index));
      return isOwn && !fetching?.has(index);
    });

    if (missing.length === 0) return;

    const holder = this.#holderOf(download, progress);
    const late = missing.filter(this.#isLate(download, progress, holder !== undefined));
    if (late.length > 0 && nowMs >= progress.nextFetchMs) {
      if (progress.pulledFrom !== undefined && !this.#host.isLive)
        progress.pulledFrom.slowUntilMs = nowMs + slowSourceMs;
      return this.#fetch(segment, late, progress);
    }

    const quietMs = progress.pulledFrom === undefined ? (this.#host.sharing()?.session?.pullAfterMs ?? 0) : pullRetryMs;
    if (holder === undefined || nowMs < progress.nextPullMs || nowMs - segment.lastPieceMs < quietMs) return;

    const isEarly = !holder.isLocal && download.dueMs() - nowMs > fallbackMs + fallbackSpreadMs + remotePullMs;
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

  /** Returns the test of whether a piece must be fetched by HTTP now. */
  #isLate(
    download: Download,
    { startMs, isDueAtOnce, jitter }: Progress,
    hasHolder: boolean,
  ): (index: number) => boolean {
    const nowMs = this.#world.nowMs();
    const leftMs = download.dueMs() - nowMs;
    const sharing = this.#host.sharing();
    if (sharing === undefined) return () => true;

    if (!this.#host.isLive) {
      const isShared = hasHolder || sharing.expectsSources;
      const isLate = !isShared || (leftMs < fallbackMs && (!isDueAtOnce || nowMs - startMs > sourceWaitMs));
      return () => isLate;
    }

    const isLate = stripes.map((stripe) => {
      if (sharing.session?.isCutOff(stripe) && !hasHolder) return true;
      return leftMs < fallbackMs + fallbackSpreadMs * (sharing.feeds(stripe) ? 1 : -jitter);
    });

    return (index) => isLate[stripeOf(download.sequence, index)]!;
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

  /** Fetches each run of adjacent pieces with one request. */
  #fetch(segment: Segment, indexes: readonly number[], progress: Progress): void {
    const { rendition, epoch, sequence, hash, size } = segment.announcement;
    this.#world.onDebug?.(`segment ${sequence}: fetching ${indexes.length} of its pieces by HTTP`);

    const fetching = this.#fetching.get(segment) ?? new Set();
    this.#fetching.set(segment, fetching);
    for (const index of indexes) fetching.add(index);

    for (const [first, end] of adjacentRuns(indexes)) {
      const range = { from: first * pieceBytes, to: Math.min(size, end * pieceBytes) };
      const mirror = this.#mirrors.current;
      const startMs = this.#world.nowMs();
      this.#mirrors.fetch({ path: streamPaths.segment(hash), range }, (body: Bytes | undefined) => {
        // All pieces of a response arrive at once.
        if (body?.length === size) segment.setTransfer(startMs, this.#world.nowMs());
        const isValid = (bytes: Bytes, i: number): boolean =>
          this.#host.onFetched({ kind: 'piece', rendition, epoch, sequence, index: first + i, bytes });
        const isDone = body?.length === range.to - range.from && piecesOf(body).every(isValid);
        for (let index = first; index < end; index++) fetching.delete(index);
        if (fetching.size === 0) this.#fetching.delete(segment);
        if (isDone || this.#world.nowMs() < progress.nextFetchMs) return;

        this.#mirrors.fail(mirror);
        progress.nextFetchMs = this.#world.nowMs() + httpRetryMs * ++progress.failures;
      });
    }
  }
}

/** Returns the first index and the end of each run in a sorted list. */
function adjacentRuns(indexes: readonly number[]): [number, number][] {
  const runs: [number, number][] = [];
  for (const index of indexes) {
    const last = runs.at(-1);
    if (last?.[1] === index) last[1]++;
    else runs.push([index, index + 1]);
  }
  return runs;
}
