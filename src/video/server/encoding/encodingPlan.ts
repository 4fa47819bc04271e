import type { LiveSource } from '../../../hosting/index.ts';
import { segmentMs } from '../../stream/index.ts';
import { firstSegmentMsMax, heightsDefault } from '../limits.ts';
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

const testHeight = 180;
const segmentSeconds = segmentMs / 1_000;

/** Formats that name other files, such as playlists, are missing on purpose. */
const fileFormats = 'mov,matroska,avi,mpegts,mpeg,flv,ogg,asf,mxf,nut,gif,mp3,aac,wav,flac';
/** An uploaded file is standard input. Unlike `pipe:`, this path lets ffmpeg seek. */
export const fileInput = ['-protocol_whitelist', 'file', '-format_whitelist', fileFormats, '-i', 'file:/dev/stdin'];
/** The output of a reader is standard input. */
export const pipeInput = ['-protocol_whitelist', 'pipe', '-analyzeduration', '200000', '-f', 'nut', '-i', 'pipe:0'];

/** A sender that connects and stays silent must not block the port. The timeout is in microseconds. */
const listening = ['-listen', '1', '-rw_timeout', String(1_000 * firstSegmentMsMax)];

/** An output that lists the tracks in its header. See `tracksIn`. */
const trackList = [
  '-c',
  'copy',
  '-max_interleave_delta',
  '1',
  '-flush_packets',
  '1',
  '-f',
  'framecrc',
  `pipe:${firstOutput}`,
];
/** `V` leaves out cover pictures. */
export const probeWords = [...fileInput, '-map', '0:V:0?', '-map', '0:a:0?', ...trackList];

/** Returns the words of an ffmpeg that copies the best tracks of a live source to standard output, and lists them. */
export function readerWords(source: Exclude<LiveSource, { readonly kind: 'test' }>): readonly string[] {
  const url = source.kind === 'url' ? source.url : `rtmp://${source.address}/live`;
  // HLS arrives in bursts, so it is read at its own pace. No list has `file`, which a playlist could name.
  const input = url.startsWith('http')
    ? ['-protocol_whitelist', 'http,https,tcp,tls,crypto', '-format_whitelist', `hls,webvtt,${fileFormats}`, '-re']
    : ['-protocol_whitelist', 'rtmp,rtmps,tcp,tls', '-f', 'flv', ...(source.kind === 'listen' ? listening : [])];
  const copy = ['-sn', '-dn', '-c', 'copy', '-flush_packets', '1', '-f', 'nut', '-write_index', '0', 'pipe:1'];
  return [...input, '-analyzeduration', '1500000', '-i', url, '-sn', '-dn', ...trackList, ...copy];
}

/** Returns the tracks in the header of a track list; undefined while the header is incomplete. */
export function tracksIn(list: string): Tracks | undefined {
  if (!/^\d+,/m.test(list)) return undefined;
  const height = Number(/^#dimensions \d+: \d+x(\d+)$/m.exec(list)?.[1] ?? 0);
  return { height, hasAudio: /^#media_type \d+: audio$/m.test(list) };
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
export function outputWords(ladder: readonly Rung[], kind: 'test' | 'live' | 'file'): readonly string[] {
  return ladder.flatMap(({ height, videoKbps, audioKbps }, index) => {
    const rate = `${videoKbps}k`;
    const video = [
      ...['-map', '0:V:0', '-vf', `scale=-2:'min(${height},trunc(ih/2)*2)'`, '-pix_fmt', 'yuv420p', '-fpsmax', '60'],
      ...['-c:v', 'libx264', '-preset', kind === 'test' ? 'ultrafast' : 'veryfast', '-bf', '0'],
      ...(kind === 'file' ? [] : ['-tune', 'zerolatency']),
      ...(kind === 'test' ? ['-b:v', rate, '-minrate', rate] : ['-crf', '23']),
      ...['-maxrate', rate, '-bufsize', rate, '-g', '1000', '-sc_threshold', '0'],
      ...['-force_key_frames', `expr:gte(t,n_forced*${segmentSeconds})`],
    ];
    const audio = [
      '-map',
      '0:a:0',
      '-af',
      'aresample=48000:async=1',
      '-ac',
      kind === 'test' ? '1' : '2',
      '-c:a',
      'aac',
      '-b:a',
      `${audioKbps}k`,
    ];
    const cuts = height > 0 ? [] : ['-frag_duration', String(segmentMs * 1_000)];
    const flags = `${height > 0 ? '+frag_keyframe' : ''}+empty_moov+default_base_moof+skip_trailer`;
    return [
      ...(height > 0 ? video : []),
      ...(audioKbps > 0 ? audio : []),
      ...[
        '-map_metadata',
        '-1',
        '-map_chapters',
        '-1',
        '-flush_packets',
        '1',
        '-f',
        'mp4',
        '-movflags',
        flags,
        ...cuts,
      ],
      `pipe:${firstOutput + index}`,
    ];
  });
}
