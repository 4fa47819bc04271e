import { chmodSync, closeSync, openSync } from 'node:fs';
import type { FileSource } from '../../../apps/hosting/index.ts';
import { type Bytes, encode, failure, type Result, success } from '../../../foundation/base/index.ts';
import { bytesOfHex, type Rendition, segmentMs } from '../../stream/index.ts';
import { conversionStallMs, indexBytesMax } from '../limits.ts';
import { FileFolder } from '../media/fileFolder.ts';
import { indexFormat } from '../media/fileIndex.ts';
import { storageProblemOf } from '../media/folders.ts';
import { hashOf } from '../media/media.ts';
import type { Conversion } from '../messages.ts';
import { alignedFragments, linesOf, readTracks, signedSet } from './encoder.ts';
import {
  conversionWords,
  evenTiming,
  ladderFor,
  packagingWords,
  packetListWords,
  probeWords,
  type Rung,
  type Timing,
  timingIn,
} from './encodingPlan.ts';
import { type Ffmpeg, type FfmpegRun, missingIndex } from './ffmpeg.ts';
import { descriptionIn, readLog } from './sourceDescription.ts';

/** The failure is a reason. A success has sentences for the user about losses, such as dropped tracks. */
export type Converted = Result<FileSource, string> & { readonly notes?: readonly string[] };

/** Encodes an uploaded file, and stores its segments and its index in `path`. */
export async function convertFile(
  ffmpeg: Ffmpeg,
  conversion: Conversion,
  path: string,
  left: AbortSignal,
): Promise<Converted> {
  const folder = new FileFolder(path);
  let run: FfmpegRun | undefined;
  let interruption = '';
  const interrupt = (reason: string): void => {
    interruption = reason;
    run?.kill();
  };

  const watchdog = setTimeout(() => interrupt('ffmpeg makes no progress with the file'), conversionStallMs);
  left.addEventListener('abort', () => interrupt('the client has left'));
  try {
    await ffmpeg.check();
    run = startOn(conversion.path, ffmpeg, probeWords, 1);
    const log = readLog(run.child.stderr!);
    const tracks = await readTracks(run.outputs[0]!);
    if (tracks === undefined) throw unreadable(await run.ended);

    run.kill();
    const { hdrCurve, audioTrack, notes } = descriptionIn(await log, 'file', ffmpeg.abilities.canToneMap);
    if (interruption !== '') throw new Error(interruption);

    const ladder = ladderFor({ ...tracks, hdrCurve }, conversion.heights);
    const onProgress = (): void => void watchdog.refresh();
    const measure = async (hasJump: boolean): Promise<Timing> => {
      run = startOn(conversion.path, ffmpeg, packetListWords(audioTrack, hasJump), 1);
      const timing = await timingIn(linesOf(run.outputs[0]!), onProgress);
      if (interruption !== '') throw new Error(interruption);
      return timing.hasJump && !hasJump ? measure(true) : { ...timing, hasJump };
    };
    const timing = tracks.height > 0 && tracks.hasAudio ? await measure(false) : evenTiming;

    run = startOn(conversion.path, ffmpeg, conversionWords(ladder, timing, audioTrack), 0);
    run = chained(run, ffmpeg.start(packagingWords(ladder), ladder.length, 'pipe'));

    const source = await store(run, ladder, bytesOfHex(conversion.secretKey), folder, onProgress);
    return { ...success(source), notes };
  } catch (thrown) {
    folder.remove();
    const error = thrown as NodeJS.ErrnoException;
    return failure(interruption || (/^E[A-Z]+$/.test(error.code ?? '') ? storageProblemOf(error) : error.message));
  } finally {
    clearTimeout(watchdog);
    run?.kill();
  }
}

/** Pipes one ffmpeg into another. The result has the error of the first, if it has one of its own. */
function chained(first: FfmpegRun, second: FfmpegRun): FfmpegRun {
  const pipe = first.child.stdout!;
  pipe.pipe(second.child.stdin!);

  const ended = second.ended.then(async (error) => (pipe.readableEnded && (await first.ended)) || error);
  const kill = (): void => {
    first.kill();
    second.kill();
  };
  return { ...second, ended, kill };
}

function unreadable(error: string): Error {
  if (error === missingIndex) return new Error(`${error}. Copy the whole file again, or record as Matroska`);

  return new Error(
    `ffmpeg cannot read the file (${error || 'it has no video or audio'}). Use a video file, such as MP4`,
  );
}

function startOn(file: string, ffmpeg: Ffmpeg, words: readonly string[], outputs: number): FfmpegRun {
  // ffmpeg opens its descriptors again, as another user. The folder of the file is private.
  chmodSync(file, 0o644);

  const descriptors: number[] = [];
  try {
    while (descriptors.length < 2) descriptors.push(openSync(file, 'r'));
    return ffmpeg.start(words, outputs, ...descriptors);
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

async function store(
  run: FfmpegRun,
  ladder: readonly Rung[],
  secretKey: Bytes,
  folder: FileFolder,
  onProgress: () => void,
): Promise<FileSource> {
  const announcements = ladder.map((): Bytes[] => []);
  let renditions: readonly Rendition[] = [];
  let sequence = 0;
  let durationMs = 0;
  let bytes = 0;
  let indexBytes = 0;

  for await (const fragments of alignedFragments(run.outputs)) {
    const set = signedSet(secretKey, ladder, fragments, { epoch: 0, sequence, discontinuity: 0, startMs: 0 });
    for (const [rendition, { announcement, init, content }] of set.segments.entries()) {
      for (const file of sequence === 0 ? [init, content] : [content]) await folder.write(hashOf(file), file);
      announcements[rendition]!.push(announcement);
      bytes += content.length;
      indexBytes += announcement.length;
    }

    if (indexBytes > indexBytesMax) throw new Error('the video is too long. Split it, or use fewer renditions');

    // The bandwidth of a complete playlist must cover its peak (RFC 8216, 4.3.4.2). A short last segment is no peak.
    renditions = set.renditions.map((one, i) => {
      const { content, durationMs } = fragments[i]!;
      const rate = Math.ceil((8_000 * content.length) / Math.max(durationMs, segmentMs / 2));
      return { ...one, bandwidth: Math.max((renditions[i] ?? one).bandwidth, rate) };
    });

    durationMs += fragments[0]!.durationMs;
    sequence++;
    onProgress();
  }

  const error = await run.ended;
  if (error !== '' || sequence === 0) throw unreadable(error);

  const index = encode(indexFormat, { renditions, announcements });
  await folder.write(hashOf(index), index);
  await folder.markComplete();
  return { kind: 'file', index: hashOf(index), durationMs: Math.round(durationMs), bytes: bytes + index.length };
}
