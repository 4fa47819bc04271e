import { setTimeout as pause } from 'node:timers/promises';
import type { LiveSource } from '../../../apps/hosting/index.ts';
import type { Bytes } from '../../../foundation/base/index.ts';
import { firstSegmentMsMax, flushMs, readerDialMs, retryMs, retryMsMax, stallMs } from '../limits.ts';
import type { LiveWindow, SegmentSet } from '../media/liveWindow.ts';
import { alignedFragments, signedSet } from './encoder.ts';
import { ladderFor, outputWords, type Rung, readerWords, testPlan } from './encodingPlan.ts';
import { encodeFeed, type Feed, feedOf } from './feed.ts';
import type { Ffmpeg, FfmpegRun } from './ffmpeg.ts';
import { PushListener } from './push/pushListener.ts';

export interface IngestSettings {
  readonly ffmpeg: Ffmpeg;
  readonly source: LiveSource;
  readonly heights: readonly number[];
  readonly secretKey: Bytes;
  /** A listener that outlives the epoch. Without one, a pushed source gets an RTMP listener for this epoch. */
  readonly listener?: PushListener;
}

export interface IngestHost {
  readonly window: Pick<LiveWindow, 'newest' | 'renditions'>;
  /** Adds the segments that only other peers have. */
  catchUp(): Promise<void>;
  add(set: SegmentSet): void;
}

/** Encodes a live source for one epoch. It opens the source again whenever that ends, fails or stalls. */
export class Ingest {
  readonly epoch: number;
  readonly #settings: IngestSettings;
  readonly #host: IngestHost;
  readonly #listener: PushListener | undefined;
  #runs: FfmpegRun[] = [];
  #watchdog: NodeJS.Timeout | undefined;
  /** Why the watchdog has ended the current attempt. */
  #stall = '';
  #pauseMs = retryMs;
  #isStopped = false;
  /** Why the last attempt ended; empty once segments arrive. */
  #problem = '';
  #isWaiting = false;
  /** Sentences for the user about losses of the current source, such as dropped tracks. */
  notes: readonly string[] = [];

  constructor(settings: IngestSettings, epoch: number, host: IngestHost) {
    this.epoch = epoch;
    this.#settings = settings;
    this.#host = host;

    const { ffmpeg, source, listener } = settings;
    this.#listener = listener;
    if (source.kind === 'listen')
      this.#listener ??= new PushListener(ffmpeg, { protocol: 'rtmp', address: source.address });
    void this.#run();
  }

  get problem(): string {
    return this.#problem || (this.#listener?.problem ?? '');
  }

  /** Whether it waits for an encoder at an open port. */
  get isListening(): boolean {
    return this.#isWaiting && this.#listener?.isListening === true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#kill();
    if (this.#listener !== this.#settings.listener) this.#listener?.close();
  }

  async #run(): Promise<void> {
    if (this.epoch > 1) await this.#host.catchUp();
    while (!this.#isStopped) {
      this.#stall = '';
      const problem = await this.#attempt().catch((error: Error) => error.message);
      this.#kill();
      this.#problem = this.#stall || problem;
      if (this.#listener !== undefined) continue;

      await pause(this.#pauseMs);
      this.#pauseMs = Math.min(retryMsMax, 2 * this.#pauseMs);
    }
  }

  /** Runs ffmpeg until it ends, and returns the reason. */
  async #attempt(): Promise<string> {
    const { source, heights } = this.#settings;
    if (source.kind === 'test') {
      const { input, ladder } = testPlan(heights);
      return this.#encode(this.#start([...input, ...outputWords(ladder, 'test')], ladder.length), ladder);
    }

    if (source.kind !== 'url') return this.#encodeFeed(await this.#nextEncoder(this.#listener!));

    const reader = this.#start(readerWords(source.url), 1);
    this.#expectSegment(firstSegmentMsMax);

    const feed = await feedOf(reader, this.#settings.ffmpeg);
    if (feed === undefined)
      return `ffmpeg cannot read the source: ${(await reader.ended) || 'it has no video or audio'}`;
    return this.#encodeFeed(feed);
  }

  async #nextEncoder(listener: PushListener): Promise<Feed> {
    // The problem of the last encoder shows for a moment.
    this.#watchdog = setTimeout(() => (this.#problem = ''), 3 * retryMs);

    while (!this.#isStopped) {
      const feed = listener.take();
      this.#isWaiting = feed === undefined;
      if (feed !== undefined) {
        this.#runs.push(feed.reader);
        return feed;
      }
      await pause(readerDialMs);
    }

    throw new Error('the ingest has stopped');
  }

  #encodeFeed(feed: Feed): Promise<string> {
    const planned = ladderFor(feed.tracks, this.#settings.heights);
    // Viewers refer to renditions by index, so their number never shrinks.
    const length = Math.max(this.#host.window.renditions.length, planned.length);
    const ladder = Array.from({ length }, (_, index) => planned[index] ?? planned.at(-1)!);

    this.notes = feed.notes;
    const encoder = encodeFeed(feed, ladder, (...words) => this.#start(...words));
    return this.#encode(encoder, ladder);
  }

  async #encode(encoder: FfmpegRun, ladder: readonly Rung[]): Promise<string> {
    const { window } = this.#host;
    let next: { discontinuity: number; startMs: number } | undefined;
    this.#expectSegment(firstSegmentMsMax);
    for await (const fragments of alignedFragments(encoder.outputs)) {
      const { newest } = window;
      if (this.#isStopped || (newest?.epoch ?? 0) > this.epoch) return 'another peer has taken over the ingest';

      const { durationMs } = fragments[0]!;
      next ??= {
        discontinuity: newest === undefined ? 0 : newest.discontinuity + 1,
        startMs: Math.max(Date.now() - durationMs, newest === undefined ? 0 : newest.startMs + newest.durationMs),
      };

      const position = { epoch: this.epoch, sequence: (newest?.sequence ?? -1) + 1 };
      const entry = { ...position, discontinuity: next.discontinuity, startMs: Math.round(next.startMs) };
      this.#host.add(signedSet(this.#settings.secretKey, ladder, fragments, entry));
      next.startMs += durationMs;
      this.#problem = '';
      this.#pauseMs = retryMs;
      this.#expectSegment(stallMs);
    }

    const error = await encoder.ended;
    if (error !== '') return `ffmpeg cannot encode the source: ${error}`;
    return this.#listener !== undefined ? '' : 'the source has ended';
  }

  #start(...words: Parameters<Ffmpeg['start']>): FfmpegRun {
    if (this.#isStopped) throw new Error('the ingest has stopped');
    const run = this.#settings.ffmpeg.start(...words);
    this.#runs.push(run);
    return run;
  }

  #expectSegment(withinMs: number): void {
    clearTimeout(this.#watchdog);
    this.#watchdog = setTimeout(() => {
      this.#stall = `the source has stalled: no segment came for ${withinMs / 1_000} s`;

      // The first run reads the source. At its end the others write the last seconds, which a recording needs.
      this.#runs[0]?.kill();
      this.#watchdog = setTimeout(() => this.#kill(), flushMs);
    }, withinMs);
  }

  #kill(): void {
    clearTimeout(this.#watchdog);
    for (const run of this.#runs.splice(0)) run.kill();
  }
}
