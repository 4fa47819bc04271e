import type { LiveSource } from '../../../hosting/index.ts';
import { segmentMs } from '../../stream/index.ts';
import { apartSecondsMin, firstSegmentMsMax, frameRates, heightsDefault, padSecondsMin } from '../limits.ts';
import { firstOutput } from './ffmpeg.ts';

/** The tracks of a source. */
export interface Tracks {
  /** 0 without video. */
  readonly height: number;
  readonly hasAudio: boolean;
}

/** The settings of one rendition. The height and a rate are 0 if the source lacks that track. */
export interface Rung {
  readonly height: number;
  readonly videoKbps: number;
  readonly audioKbps: number;
}

/** How well the video and the audio of a file cover each other, in seconds. */
export interface Timing {
  /** The longest time without a packet, at the start or within one of the tracks. */
  readonly longestGap: number;
  /** The time by which the audio ends after the video. Negative if it ends before. */
  readonly audioExcess: number;
}

type SourceKind = 'test' | 'live' | 'file';

const testHeight = 180;
const segmentSeconds = segmentMs / 1_000;

/** Formats that name other files, such as playlists, are missing on purpose. */
const fileFormats = 'mov,matroska,avi,mpegts,mpeg,flv,ogg,asf,mxf,nut,gif,mp3,aac,wav,flac';
/** An uploaded file is standard input. Unlike `pipe:`, this path lets ffmpeg seek. */
const fileInput = fileInputAt('/dev/stdin');
/** The output of a reader is standard input. */
export const pipeInput = ['-protocol_whitelist', 'pipe', '-analyzeduration', '200000', '-f', 'nut', '-i', 'pipe:0'];

/** A sender that connects and stays silent must not block the port. The timeout is in microseconds. */
const listening = ['-listen', '1', '-rw_timeout', String(1_000 * firstSegmentMsMax)];

/** An output that lists the tracks in its header, and then their packets. See `tracksIn` and `timingIn`. */
const trackList = ['-max_interleave_delta', '1', '-flush_packets', '1', '-f', 'framecrc', `pipe:${firstOutput}`];
/** `V` leaves out cover pictures. */
const fileTracks = [...fileInput, '-map', '0:V:0?', '-map', '0:a:0?'];
/** The video is decoded, because only then does ffmpeg apply its rotation. */
export const probeWords = [...fileTracks, '-c:v', 'rawvideo', '-c:a', 'copy', ...trackList];
export const packetListWords = [...fileTracks, '-c', 'copy', ...trackList];

function fileInputAt(path: string): readonly string[] {
  return ['-protocol_whitelist', 'file', '-format_whitelist', fileFormats, '-i', `file:${path}`];
}

/** Returns the words of an ffmpeg that copies the best tracks of a live source to standard output, and lists them. */
export function readerWords(source: Exclude<LiveSource, { readonly kind: 'test' }>): readonly string[] {
  const url = source.kind === 'url' ? source.url : `rtmp://${source.address}/live`;
  // HLS arrives in bursts, so it is read at its own pace. No list has `file`, which a playlist could name.
  // Unlike `flv`, `live_flv` makes ffmpeg remove jumps of more than 10 s from the timestamps.
  const input = url.startsWith('http')
    ? ['-protocol_whitelist', 'http,https,tcp,tls,crypto', '-format_whitelist', `hls,webvtt,${fileFormats}`, '-re']
    : ['-protocol_whitelist', 'rtmp,rtmps,tcp,tls', '-f', 'live_flv', ...(source.kind === 'listen' ? listening : [])];
  const copy = ['-sn', '-dn', '-c', 'copy', '-flush_packets', '1', '-f', 'nut', '-write_index', '0', 'pipe:1'];
  return [...input, '-analyzeduration', '1500000', '-i', url, '-sn', '-dn', '-c', 'copy', ...trackList, ...copy];
}

/** Returns the tracks in the header of a track list; undefined while the header is incomplete. */
export function tracksIn(list: string): Tracks | undefined {
  if (!/^\d+,/m.test(list)) return undefined;
  const height = Number(/^#dimensions \d+: \d+x(\d+)$/m.exec(list)?.[1] ?? 0);
  return { height, hasAudio: /^#media_type \d+: audio$/m.test(list) };
}

/** Compares the times of the tracks in a list of video and audio packets. */
export async function timingIn(lines: AsyncIterable<string>, onProgress: () => void): Promise<Timing> {
  const newTrack = () => ({ secondsPerTick: 0, last: 0, end: 0 });
  const tracks = [newTrack(), newTrack()] as const;
  let longestGap = 0;
  for await (const line of lines) {
    const [, described, numerator, denominator] = /^#tb ([01]): (\d+)\/([1-9]\d*)/.exec(line) ?? [];
    if (described !== undefined) tracks[Number(described)]!.secondsPerTick = Number(numerator) / Number(denominator);

    const [, index, decoded, shown, duration] = /^([01]), +(-?\d+), +(-?\d+), +(\d+),/.exec(line) ?? [];
    if (index === undefined) continue;

    const track = tracks[Number(index)]!;
    // A missing time is printed as the lowest number.
    const seconds = Math.max(0, Number(decoded), Number(shown)) * track.secondsPerTick;
    longestGap = Math.max(longestGap, seconds - track.last);
    track.last = seconds;
    track.end = Math.max(track.end, seconds + Number(duration) * track.secondsPerTick);
    onProgress();
  }

  const [video, audio] = tracks;
  return { longestGap, audioExcess: audio.end - video.end };
}

/**
 * Returns the words that encode a file. ffmpeg fills a gap in a track only when it has read past it, and by then has
 * written the other track. So tracks with long gaps come from two inputs. The second descriptor follows the outputs.
 */
export function conversionWords(ladder: readonly Rung[], { longestGap, audioExcess }: Timing): readonly string[] {
  const isApart = Math.max(longestGap, Math.abs(audioExcess)) > apartSecondsMin;
  const audioInput = isApart ? fileInputAt(`/dev/fd/${firstOutput + ladder.length}`) : [];
  return [...fileInput, ...audioInput, ...outputWords(ladder, 'file', audioExcess, Number(isApart))];
}

/** Returns the renditions, the lowest first. None is higher than the source. */
export function ladderFor({ height, hasAudio }: Tracks, requested: readonly number[]): readonly Rung[] {
  if (height === 0) return [{ height, videoKbps: 0, audioKbps: 128 }];
  const even = (requested.length > 0 ? requested : heightsDefault).map((one) =>
    Math.max(2, Math.min(one, height) & ~1),
  );
  return [...new Set(even)]
    .sort((a, b) => a - b)
    .map((one) => ({
      height: one,
      // 800 kb/s at 360 lines, 2,500 at 720 and 4,900 at 1,080.
      videoKbps: Math.max(100, Math.round(80 * (one / 360) ** 1.65) * 10),
      audioKbps: hasAudio ? (one < 720 ? 64 : 128) : 0,
    }));
}

/** Returns the input and the renditions of the test picture. It is as high as its top rendition. */
export function testPlan(heights: readonly number[]): { input: readonly string[]; ladder: readonly Rung[] } {
  const height = heights.length > 0 ? Math.max(...heights) & ~1 : testHeight;
  const size = `${Math.round((height * 8) / 9) * 2}x${height}`;
  const input = [
    '-re',
    '-f',
    'lavfi',
    '-i',
    `testsrc2=size=${size}:rate=15[out0];sine=frequency=440:sample_rate=48000[out1]`,
  ];
  const ladder =
    heights.length > 0 ? ladderFor({ height, hasAudio: true }, heights) : [{ height, videoKbps: 600, audioKbps: 64 }];
  return { input, ladder };
}

/** Returns the outputs: for each rendition fragmented MP4 on its own pipe, with one fragment for each segment. */
export function outputWords(
  ladder: readonly Rung[],
  kind: SourceKind,
  audioExcessSeconds = 0,
  audioInput = 0,
): readonly string[] {
  return ladder.flatMap((rung, index) => {
    const hasVideo = rung.height > 0;
    return [
      ...(hasVideo ? videoWords(rung, kind, audioExcessSeconds) : []),
      ...(rung.audioKbps > 0 ? audioWords(rung, kind, -audioExcessSeconds, audioInput) : []),
      ...['-map_metadata', '-1', '-map_chapters', '-1', '-flush_packets', '1', '-f', 'mp4'],
      ...['-movflags', `${hasVideo ? '+frag_keyframe' : ''}+empty_moov+default_base_moof+skip_trailer`],
      ...(hasVideo ? [] : ['-frag_duration', String(segmentMs * 1_000)]),
      `pipe:${firstOutput + index}`,
    ];
  });
}

/** Segments are cut at frames. So frames are repeated in a slide show, and while the audio outlasts the video. */
function videoWords({ height, videoKbps }: Rung, kind: SourceKind, padSeconds: number): readonly string[] {
  const rate = `${videoKbps}k`;
  const filters = [
    `scale=-2:'min(${height},trunc(ih/2)*2)'`,
    `fps='if(gt(source_fps,0),clip(source_fps,${frameRates.least},${frameRates.most}),${frameRates.unknown})':start_time=0`,
    ...(padSeconds > padSecondsMin ? [`tpad=stop_mode=clone:stop_duration=${padSeconds.toFixed(3)}`] : []),
  ];
  return [
    ...['-map', '0:V:0', '-vf', filters.join(','), '-pix_fmt', 'yuv420p'],
    ...['-c:v', 'libx264', '-preset', kind === 'test' ? 'ultrafast' : 'veryfast', '-bf', '0'],
    ...(kind === 'file' ? [] : ['-tune', 'zerolatency']),
    ...(kind === 'test' ? ['-b:v', rate, '-minrate', rate] : ['-crf', '23']),
    ...['-maxrate', rate, '-bufsize', rate, '-g', '1000', '-sc_threshold', '0'],
    ...['-force_key_frames', `expr:gte(t,n_forced*${segmentSeconds})`],
  ];
}

/** A browser stops where one track has a gap, so silence fills the start, the gaps and the end. */
function audioWords({ audioKbps }: Rung, kind: SourceKind, padSeconds: number, input: number): readonly string[] {
  const padding = padSeconds > padSecondsMin ? `,apad=pad_dur=${padSeconds.toFixed(3)}` : '';
  return [
    ...['-map', `${input}:a:0`, '-af', `aresample=48000:async=1:first_pts=0${padding}`],
    ...['-ac', kind === 'test' ? '1' : '2', '-c:a', 'aac', '-b:a', `${audioKbps}k`],
  ];
}
