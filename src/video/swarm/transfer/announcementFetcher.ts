import { type Bytes, parse } from '../../../foundation/base/index.ts';
import { type Announcement, announcementPage, segmentMs, streamPaths } from '../../stream/index.ts';
import type { ViewerHost } from '../host.ts';
import { announcementLateMs, httpRetryMs } from '../limits.ts';
import type { Mirrors } from './mirrors.ts';
import type { Segments } from './segments.ts';

export interface AnnouncementFetcherHost {
  /** Whether this viewer fetches for its site. The others wait longer. */
  isOwner(): boolean;
  onAnnouncement(signed: Bytes): void;
}

/** Fetches announcements by HTTP: those of a file, and live ones at the start or when they are late. */
export class AnnouncementFetcher {
  readonly #world: ViewerHost;
  readonly #host: AnnouncementFetcherHost;
  readonly #mirrors: Mirrors;
  readonly #segments: Segments;
  /** The rendition of the last request. */
  #rendition: number | undefined;
  #cancel: () => void = () => {};
  #isFetching = false;
  #nextMs = 0;
  /** The last announcement for whose missing predecessors it has asked. */
  #filled: Announcement | undefined;
  /** The last announcement that had to be fetched after an earlier one. */
  #fetched: Announcement | undefined;

  constructor(world: ViewerHost, host: AnnouncementFetcherHost, mirrors: Mirrors, segments: Segments) {
    this.#world = world;
    this.#host = host;
    this.#mirrors = mirrors;
    this.#segments = segments;
  }

  /** Fetches a page, unless another request for this rendition is running or has just ended. */
  fetch(rendition: number, from: number, pauseMs = httpRetryMs): void {
    if (rendition === this.#rendition && (this.#isFetching || this.#world.nowMs() < this.#nextMs)) return;

    this.#cancel();
    this.#rendition = rendition;
    this.#isFetching = true;
    this.#cancel = this.#mirrors.fetch({ path: streamPaths.announcements(rendition, from) }, (body) => {
      this.#isFetching = false;
      const page = body && parse(announcementPage, body);
      const found = page?.ok ? page.value : [];
      this.#nextMs = found.length > 0 ? 0 : this.#world.nowMs() + pauseMs;

      const timeline = this.#segments.timelines[rendition];
      const before = timeline?.newest;
      for (const signed of found) this.#host.onAnnouncement(signed);
      if (before !== undefined && timeline?.newest !== before) this.#fetched = timeline?.newest;
    });
  }

  /** Fetches the live announcements that are missing or overdue. With `isPolling`, none arrives by itself. */
  checkLive(rendition: number, isPolling: boolean): void {
    const run = this.#segments.timelines[rendition]!.last(2);
    const newest = run.at(-1);
    if (newest === undefined) return this.fetch(rendition, 0);

    const ageMs = this.#world.nowMs() - this.#segments.get(rendition, newest.sequence)!.announcedMs;
    // The age of a fetched announcement counts from its late arrival. A second grace would add to that delay (TV-4).
    const graceMs =
      isPolling || newest === this.#fetched
        ? -announcementLateMs
        : announcementLateMs * (this.#host.isOwner() ? 1 : 1.5);
    const lateMs = ageMs - Math.max(segmentMs, newest.durationMs) - graceMs;

    // A stream that has stalled is polled less and less often.
    if (lateMs > 0) this.fetch(rendition, newest.sequence + 1, Math.min(2 * segmentMs, httpRetryMs + lateMs / 4));
    else if (run.length === 1 && this.#filled !== newest && !this.#isFetching) {
      this.#filled = newest;
      this.fetch(rendition, 0);
    }
  }
}
