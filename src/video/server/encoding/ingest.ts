import { setTimeout as pause } from 'node:timers/promises';
import type { Bytes } from '../../../base/index.ts';
import type { LiveSource } from '../../../hosting/index.ts';
import { firstSegmentMsMax, retryMs, retryMsMax, stallMs } from '../limits.ts';
import type { LiveWindow, SegmentSet } from '../media/liveWindow.ts';
import { alignedFragments, readTracks, signedSet } from './encoder.ts';
import { ladderFor, outputWords, pipeInput, type Rung, readerWords, testPlan } from './encodingPlan.ts';
import type { Ffmpeg, FfmpegRun } from './ffmpeg.ts';

export interface IngestSettings {
  readonly ffmpeg: Ffmpeg;
  readonly source: LiveSource;
  readonly heights: readonly number[];
  readonly secretKey: Bytes;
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
  #runs: FfmpegRun[] = [];
  #watchdog: NodeJS.Timeout | undefined;
  /** Why the watchdog has ended the current attempt. */
  #stall = '';
  #pauseMs = retryMs;
  #isStopped = false;
  /** Why the last attempt ended; empty once segments arrive. */
  problem = '';
  isListening = false;

  constructor(settings: IngestSettings, epoch: number, host: IngestHost) {
    this.epoch = epoch;
    this.#settings = settings;
    this.#host = host;
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    this.#kill();
  }

  async #run(): Promise<void> {
    if (this.epoch > 1) await this.#host.catchUp();
    while (!this.#isStopped) {
      this.#stall = '';
      const problem = await this.#attempt().catch((error: Error) => error.message);
      this.#kill();
      this.problem = this.#stall || problem;
      this.isListening = false;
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

    // A pushed source can be opened only once. So one ffmpeg reads it and lists its tracks, and another encodes them.
    const reader = this.#start(readerWords(source), 1);
    if (source.kind === 'listen') this.#expectListening();
    else this.#expectSegment(firstSegmentMsMax);

    const tracks = await readTracks(reader.outputs[0]!);
    this.isListening = false;
    if (tracks === undefined)
      return `ffmpeg cannot read the source: ${(await reader.ended) || 'it has no video or audio'}`;

    const known = this.#host.window.renditions.map(({ height }) => height).filter((height) => height > 0);
    const planned = ladderFor(tracks, known.length > 0 ? known : heights);
    // Viewers refer to renditions by index, so their number must not change with the source.
    const length = this.#host.window.renditions.length || planned.length;
    const ladder = Array.from({ length }, (_, index) => planned[index] ?? planned.at(-1)!);
    const encoder = this.#start([...pipeInput, ...outputWords(ladder, 'live')], length, 'pipe');
    reader.child.stdout!.pipe(encoder.child.stdin!);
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
      this.problem = '';
      this.#pauseMs = retryMs;
      this.#expectSegment(stallMs);
    }

    const error = await encoder.ended;
    if (error !== '') return `ffmpeg cannot encode the source: ${error}`;
    return this.#settings.source.kind === 'listen' ? '' : 'the source has ended';
  }

  #start(...words: Parameters<Ffmpeg['start']>): FfmpegRun {
    if (this.#isStopped) throw new Error('the ingest has stopped');
    const run = this.#settings.ffmpeg.start(...words);
    this.#runs.push(run);
    return run;
  }

  /** ffmpeg does not say that it listens, but it ends at once if it cannot. */
  #expectListening(): void {
    this.#watchdog = setTimeout(() => {
      this.isListening = true;
      this.problem = '';
    }, 2 * retryMs);
  }

  #expectSegment(withinMs: number): void {
    clearTimeout(this.#watchdog);
    this.#watchdog = setTimeout(() => {
      this.#stall = `the source has stalled: no segment came for ${withinMs / 1_000} s`;
      this.#kill();
    }, withinMs);
  }

  #kill(): void {
    clearTimeout(this.#watchdog);
    for (const run of this.#runs.splice(0)) run.kill();
  }
}
