import type { Timeout } from '../../foundation/world/index.ts';
import { playbackRateFor, segmentMs } from '../stream/index.ts';
import { type Segment, Viewer, type ViewerHost, type ViewerOptions } from '../swarm/index.ts';
import { bufferMs, waitMs } from './limits.ts';
import { RenditionChoice } from './renditionChoice.ts';

export interface PlaybackOptions extends Omit<ViewerOptions, 'onAnnouncement'> {
  /** With `auto` it begins with the lowest, and follows the rate of its line. */
  readonly rendition: number | 'auto';
  /** Gets each segment, in the order of playing. */
  readonly onSegment?: (segment: Segment) => void;
  /** Called at the end of a file. */
  readonly onEnd?: () => void;
}

/** A player without a decoder. It requests segments as hls.js does, and counts its stalls. */
export class Playback {
  readonly viewer: Viewer;
  /** The time until the first segment; undefined before that. */
  startupMs: number | undefined;
  stalls = 0;
  readonly #world: ViewerHost;
  readonly #options: PlaybackOptions;
  readonly #createdMs: number;
  readonly #choice: RenditionChoice | undefined;
  #rendition: number;
  #next: number | undefined;
  /** The part of the next segment that is skipped to reach the target latency. */
  #skipMs = 0;
  /** The time at which the buffer runs empty. */
  #emptyMs: number | undefined;
  #newest = { sequence: 0, announcedMs: 0 };
  #stalledMs = 0;
  #longestStallMs = 0;
  #cancel: (() => void) | undefined;
  #timeout: Timeout | undefined;

  constructor(world: ViewerHost, options: PlaybackOptions) {
    this.#world = world;
    this.#options = options;
    this.#createdMs = world.nowMs();
    this.#choice = options.rendition === 'auto' ? new RenditionChoice(options.info.renditions) : undefined;
    this.#rendition = options.rendition === 'auto' ? 0 : options.rendition;

    this.viewer = new Viewer(world, { ...options, onAnnouncement: ({ sequence }) => this.#onAnnouncement(sequence) });
    this.viewer.setSharing(true);
    this.viewer.select(this.#rendition);
    if (!options.info.isLive) this.seek(0);
  }

  /** Both include a stall that still lasts. */
  get stalledMs(): number {
    return this.#stalledMs + this.#presentStallMs();
  }

  get longestStallMs(): number {
    return Math.max(this.#longestStallMs, this.#presentStallMs());
  }

  /** Goes to a segment of a file. */
  seek(sequence: number): void {
    this.#cancel?.();
    this.#cancel = this.#emptyMs = undefined;
    this.#next = sequence;
    this.#advance();
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = () => undefined;
    this.#timeout?.cancel();
    this.viewer.select(undefined);
  }

  #onAnnouncement(sequence: number): void {
    if (sequence > this.#newest.sequence || sequence === 0)
      this.#newest = { sequence, announcedMs: this.#world.nowMs() };
    this.#advanceIn(0);
  }

  #presentStallMs(): number {
    return Math.max(0, this.#world.nowMs() - (this.#emptyMs ?? Number.POSITIVE_INFINITY));
  }

  #advanceIn(delayMs: number): void {
    this.#timeout?.cancel();
    this.#timeout = this.#world.after(delayMs, () => this.#advance());
  }

  #advance(): void {
    if (this.#cancel !== undefined) return;

    const { info, onEnd } = this.#options;
    const rendition = this.#rendition;
    const sequence = info.isLive ? this.#nextLive(this.viewer.latency.targetMs) : this.#next;
    if (sequence === undefined) return;

    const nowMs = this.#world.nowMs();
    if ((this.#emptyMs ?? 0) - nowMs > bufferMs) return this.#advanceIn(waitMs);
    if (!info.isLive && sequence >= info.segments) {
      this.#emptyMs = undefined;
      return onEnd?.();
    }

    const dueMs = (): number => this.#emptyMs ?? nowMs;
    this.#cancel = this.viewer.request({ rendition, sequence, dueMs, done: (segment) => this.#append(segment) });
  }

  /** Starts at the target latency, also after falling out of the playlist. Undefined: nothing new is announced. */
  #nextLive(latencyMs: number): number | undefined {
    const playlist = this.viewer.playlist(this.#rendition);
    const first = playlist[0]?.sequence;
    const newest = playlist.at(-1)?.sequence;
    if (first === undefined || newest === undefined) return undefined;

    if (this.#next === undefined || this.#next < first - 1) {
      const count = Math.min(playlist.length, Math.ceil(latencyMs / segmentMs));
      this.#next = newest + 1 - count;
      this.#skipMs = Math.max(0, count * segmentMs - latencyMs);
    }

    return this.#next >= first && this.#next <= newest ? this.#next : undefined;
  }

  /** Returns the time at which a segment was complete, judged by the newest announcement. */
  #endOf({ announcement }: Segment): number {
    return this.#newest.announcedMs - (this.#newest.sequence - announcement.sequence) * announcement.durationMs;
  }

  #append(segment: Segment | undefined): void {
    this.#cancel = undefined;
    if (segment === undefined) return this.#advanceIn(waitMs);

    const nowMs = this.#world.nowMs();
    const stallMs = this.#presentStallMs();
    if (stallMs > 0) this.stalls++;
    this.#stalledMs += stallMs;
    this.viewer.counters.stalledMs += stallMs;
    this.#longestStallMs = Math.max(this.#longestStallMs, stallMs);
    this.startupMs ??= nowMs - this.#createdMs;
    this.#adapt(segment);

    const startMs = Math.max(nowMs, this.#emptyMs ?? 0);
    const durationMs = segment.announcement.durationMs - this.#skipMs;
    const { isLive } = this.#options.info;
    const latencyMs = this.viewer.latency.targetMs;
    const rate = isLive ? playbackRateFor(startMs - this.#endOf(segment) + durationMs, latencyMs) : 1;
    this.#emptyMs = startMs + durationMs / rate;
    this.#skipMs = 0;
    this.#next = segment.announcement.sequence + 1;
    this.#options.onSegment?.(segment);
    this.#advance();
  }

  #adapt({ announcement }: Segment): void {
    const transfer = this.viewer.transferOf(announcement);
    if (this.#choice === undefined || transfer === undefined) return;

    this.#rendition = this.#choice.next(this.#rendition, transfer.bytes, transfer.ms);
    this.viewer.select(this.#rendition);
  }
}
