import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { run } from '../fixtures/peers/processes.ts';
import { makeClip, playedTracks } from './sources.ts';
import { announcementsOf, infoOf, VideoPeers } from './videoPeers.ts';

let peers: VideoPeers;
let folder = '';

beforeAll(async () => {
  peers = await VideoPeers.start(1, ['--new']);
  folder = peers.processes.folder;
});

afterAll(() => peers.stop());

const picture = (seconds: number, rate = 10, size = '160x120'): string =>
  `-f lavfi -i testsrc=size=${size}:rate=${rate}:duration=${seconds}`;
const sound = (seconds: number): string => `-f lavfi -i sine=duration=${seconds}`;

/** Writes a file with ffmpeg, publishes it, and returns its page. */
async function published(file: string, words: string): Promise<string> {
  await run('ffmpeg', ['-v', 'error', ...words.split(' '), join(folder, file)]);
  await peers.tv('publish', join(folder, file));
  return (await peers.urls(file.replace(/\..*/, '')))[0]!;
}

/** Returns the packets of the lowest rendition, in the order in which a player gets them. */
async function packetsOf(url: string): Promise<{ type: string; seconds: number }[]> {
  const entries = ['-show_entries', 'packet=codec_type,pts_time', '-of', 'json'];
  const { packets } = JSON.parse(await run('ffprobe', ['-v', 'error', ...entries, `${url}/0.m3u8`]));
  return packets.map((one) => ({ type: one.codec_type, seconds: Number(one.pts_time) }));
}

test.each([
  ['still.mp4', `${picture(0.1)} ${sound(20)}`],
  ['short-audio.mp4', `${picture(20)} ${sound(3)}`],
  ['shorter-audio.mp4', `${picture(20)} ${sound(16)}`],
  ['late-audio.mkv', `${picture(20)} -itsoffset 16 ${sound(4)}`],
  ['late-video.mkv', `-itsoffset 16 ${picture(4)} ${sound(20)}`],
  ['slides.mp4', `${picture(20, 0.1)} ${sound(20)}`],
  ['variable.mkv', `${picture(20)} ${sound(20)} -vf select=lt(t\\,2)+gt(t\\,17) -vsync vfr`],
])('%s gets segments of 2 s that all have video and audio', async (file, words) => {
  const url = await published(file, words);
  const segments = await announcementsOf(url);
  expect(segments.slice(0, 10).map(({ durationMs }) => Math.round(durationMs / 100))).toEqual(Array(10).fill(20));
  const packets = await packetsOf(url);
  const newest = { video: 0, audio: 0 };
  for (const { type, seconds } of packets) {
    newest[type] = seconds;
    expect(Math.abs(newest.video - newest.audio)).toBeLessThan(2.5);
  }
  expect([Math.round(newest.video), Math.round(newest.audio)]).toEqual([20, 20]);
});

test.each([
  ['odd.mp4', `${picture(3, 10, '161x121')} ${sound(3)}`],
  ['ten-bit.mp4', `${picture(3)} ${sound(3)} -pix_fmt yuv420p10le`],
  ['surround.webm', `${picture(3)} ${sound(3)} -ac 6 -c:a libvorbis -deadline realtime`],
  ['half-second.mp4', `${picture(0.5)} ${sound(0.5)}`],
])('%s plays as 8-bit H.264 and AAC', async (file, words) => {
  const url = await published(file, words);
  const codecs = expect.stringMatching(/^avc1\.64\w{4},mp4a\.40\.2$/);
  expect((await infoOf(url)).renditions).toMatchObject([{ width: 160, height: 120, codecs }]);
  expect(await playedTracks(url, 3)).toEqual(['video', 'audio']);
});

test('the renditions of a rotated file follow the height at which it is shown', async () => {
  const clip = readFileSync(await makeClip(folder, 'upright.mp4', 1));
  // The options for this differ between versions of ffmpeg. The matrix is 40 bytes into the track header.
  const matrix = clip.indexOf('tkhd') + 4 + 40;
  for (const [i, value] of [0, 1, 0, -1, 0].entries()) clip.writeInt32BE(value * 0x10000, matrix + 4 * i);
  writeFileSync(join(folder, 'rotated.mp4'), clip);
  await peers.tv('publish', join(folder, 'rotated.mp4'));
  expect((await infoOf((await peers.urls('rotated'))[0]!)).renditions).toMatchObject([{ width: 180, height: 320 }]);
});

test('the bandwidth of a file covers its largest segment', async () => {
  const url = await published('noise.mp4', `${picture(6, 10, '640x360')} -vf noise=alls=100:allf=t:enable=gt(t\\,4)`);
  const rates = (await announcementsOf(url)).map(({ size, durationMs }) => (8_000 * size) / durationMs);
  expect((await infoOf(url)).renditions[0]!.bandwidth).toBe(Math.ceil(Math.max(...rates)));
});

test('any file name gives a stream name, and a truncated file or a playlist gets a reason', async () => {
  const clip = await makeClip(folder, 'clip.mp4', 1);
  const odd = join(folder, `-concat:Über 'a' "b".mp4`);
  copyFileSync(clip, odd);
  expect(await peers.tv('publish', odd)).toMatch(/^concat-uber-a-b: 1 s/);
  writeFileSync(clip, readFileSync(clip).subarray(0, 5_000));
  expect((await peers.selfman('tv', 'publish', clip)).errors).toContain('not finished: its index is missing');
  writeFileSync(clip, `ffconcat version 1.0\nfile ${odd}\n`);
  expect((await peers.selfman('tv', 'publish', clip)).errors).toContain('(its format is not supported)');
});
