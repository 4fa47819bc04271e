import { execFileSync, spawn } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { convertFile } from '../../src/video/server/encoding/conversion.ts';
import { Ffmpeg } from '../../src/video/server/encoding/ffmpeg.ts';
import { Ingest } from '../../src/video/server/encoding/ingest.ts';
import { PushListener } from '../../src/video/server/encoding/push/pushListener.ts';
import { readIndex } from '../../src/video/server/media/fileIndex.ts';
import { prepareFolders } from '../../src/video/server/media/folders.ts';
import type { SegmentSet } from '../../src/video/server/media/liveWindow.ts';
import { hexOf, readAnnouncement } from '../../src/video/stream/index.ts';
import { freePort, pause, run, until } from '../fixtures/peers/processes.ts';
import { expectInStep, flashAndBeep, marksIn } from './flashAndBeep.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-encoding-'));
const apps = join(folder, 'apps');
chmodSync(folder, 0o755);
prepareFolders(apps);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const ffmpeg = new Ffmpeg({ peer: 'a', apps, isSecured: false, budgetBytesPerSecond: 1 });
const secretKey = randomBytes(32);
const passphrase = 'the-right-passphrase';
const when = (what: string, isTrue: () => boolean) => until(what, async () => isTrue() || undefined);

async function clip(ending: string, words: string, size?: string): Promise<string> {
  const path = join(folder, `${randomUUID()}.${ending}`);
  const all = `-v error -c:v libx264 -preset veryfast -g 25 -c:a aac ${words}`.split(' ');
  await run('ffmpeg', [...flashAndBeep(size), ...all, path]);
  return path;
}

function joined(parts: readonly Uint8Array[]): string {
  const path = join(folder, randomUUID());
  writeFileSync(path, Buffer.concat(parts));
  return path;
}

function colourAt(path: string, seconds: number, x: number): number[] {
  const words = `-ss ${seconds} -frames:v 1 -vf format=rgb24,crop=1:1:${x}:40 -f rawvideo -`.split(' ');
  return [...execFileSync('ffmpeg', ['-v', 'error', '-i', path, ...words])];
}

async function converted(path: string) {
  const target = `${path}.media`;
  const conversion = { id: '', path, heights: [90, 180], secretKey: hexOf(secretKey) };
  const result = await convertFile(ffmpeg, conversion, target, new AbortController().signal);
  if (!result.ok) throw new Error(JSON.stringify(result));

  const { playlists, renditions } = readIndex(readFileSync(join(target, result.value.index)))!;
  const hashes = [playlists[0]![0]!.init, ...playlists[0]!.map(({ hash }) => hash)];
  const output = joined(hashes.map((hash) => readFileSync(join(target, hexOf(hash)))));
  return { output, renditions, notes: result.notes };
}

async function listening(protocol: 'srt' | 'rtmp') {
  const port = await freePort();
  const address = `127.0.0.1:${port}`;
  const listener = new PushListener(ffmpeg, { protocol, address, passphrase });
  /** The segments of each connection. */
  const runs: SegmentSet[][] = [[], [], []];
  const window = { newest: undefined, renditions: [] };
  const add = (set: SegmentSet): void => {
    const newest = readAnnouncement(set.segments[0]!.announcement)!;
    Object.assign(window, { newest, renditions: set.renditions });
    runs[newest.discontinuity]!.push(set);
  };
  const settings = { ffmpeg, listener, source: { kind: 'listen', address }, heights: [90, 180], secretKey } as const;
  const ingest = new Ingest(settings, 1, { window, add, catchUp: async () => undefined });
  onTestFinished(() => {
    ingest.stop();
    listener.close();
  });
  await when('the port', () => listener.isListening);

  const send = (path: string, speed = 1, secret = passphrase, more: string[] = []) => {
    const format = protocol === 'rtmp' ? ['flv'] : ['mpegts', ...(secret ? ['-passphrase', secret] : [])];
    const words = ['-readrate', String(speed), '-i', path, '-c', 'copy', '-max_interleave_delta', '100000', ...more];
    const sender = spawn('ffmpeg', [...words, '-f', ...format, `${protocol}://${address}/live`], { stdio: 'ignore' });
    onTestFinished(() => void sender.kill('SIGKILL'));
    return sender;
  };
  const output = async (index: number, count: number): Promise<string> => {
    await when(`${count} segments of connection ${index}`, () => runs[index]!.length >= count);
    const segments = runs[index]!.slice(0, count).map(({ segments }) => segments[0]!);
    return joined([segments[0]!.init, ...segments.map(({ content }) => content)]);
  };

  return { port, listener, runs, send, output };
}

test('a file keeps its frame and its sound when shape and channels change', async () => {
  const parts = [
    await clip('ts', '-t 6 -c:a ac3 -ac 2'),
    await clip('ts', '-t 6 -c:a ac3 -ac 6 -output_ts_offset 6.1', '90x160'),
  ];
  const { output } = await converted(joined(parts.map((part) => readFileSync(part))));
  const samples = execFileSync('ffmpeg', ['-v', 'error', '-i', output, ...'-ac 1 -ar 1000 -f u8 -'.split(' ')]);

  await expectInStep(output, 4);
  expect(samples.length / 1_000).toBeCloseTo(12, 0);
  expect(colourAt(output, 9, 20)).toEqual([0, 0, 0]);
});

test('a file in portrait is published with its late default track', async () => {
  const tracks =
    '-map 0:v -map 0:a -map 0:a -filter:a:0 volume=0 -filter:a:1 atrim=2 -disposition:a:0 comment -disposition:a:1 default';
  const { output, renditions, notes } = await converted(await clip('mkv', `-t 6 ${tracks}`, '180x320'));

  await expectInStep(output, 1);
  expect(renditions).toMatchObject([
    { width: 90, height: 160 },
    { width: 180, height: 320 },
  ]);
  expect(notes).toEqual(['Not published: audio track 1.']);
});

test.each(['smpte2084', 'arib-std-b67'])('a file with the curve %s gets its colours back', async (curve) => {
  const filter = `drawbox=c=0xb03030:t=fill,zscale=tin=bt709:pin=bt709:min=170m:t=${curve}:p=bt2020:m=bt2020nc:npl=203,format=yuv420p10le`;
  const { output } = await converted(await clip('mp4', `-t 0.4 -vf ${filter} -color_trc ${curve}`));

  for (const [i, value] of colourAt(output, 0, 20).entries())
    expect(Math.abs(value - [176, 48, 48][i]!)).toBeLessThan(15);
});

test('a file with two fields in a frame loses its combs', async () => {
  const fields = "geq=lum='if(mod(Y,2),16,235)*mod(N,2)+if(mod(Y,2),235,16)*mod(N+1,2)':cb=128:cr=128,setfield=tff";
  const { output } = await converted(await clip('ts', `-t 1 -vf ${fields} -flags +ilme+ildct -c:v mpeg2video -q:v 2`));
  const words = '-ss 0.4 -frames:v 1 -vf format=gray,crop=1:8 -f rawvideo -'.split(' ');
  const column = execFileSync('ffmpeg', ['-v', 'error', '-i', output, ...words]);

  expect(Math.max(...column) - Math.min(...column)).toBeLessThan(40);
});

test.each([
  ['a long gap in its sound', "-af aselect='not(between(t,5,18))'"],
  ['a jump of its clock', '-bf 0 -bsf setts=ts=TS+54000000*gt(TS\\,450000)'],
  ['late sound', '-af atrim=6.5'],
])('a file in MPEG-TS with %s stays in step', async (_name, words) => {
  await expectInStep((await converted(await clip('ts', `-t 24 ${words}`))).output, 4);
});

test('a file in AIFF is read, and a cut MP4 gets its reason', async () => {
  expect((await converted(await clip('aiff', '-t 1 -vn -c:a pcm_s16be'))).renditions).toHaveLength(1);

  const cut = readFileSync(await clip('mp4', '-t 3')).subarray(0, 2_000);
  await expect(converted(joined([cut]))).rejects.toThrow('its index is missing');
});

test('a live picture continues after a new sequence header', async () => {
  const first = readFileSync(await clip('flv', '-t 6'));
  const second = readFileSync(await clip('flv', '-t 9 -ac 2 -ar 44100 -output_ts_offset 6.2', '144x256'));
  const { send, output } = await listening('rtmp');
  // The second part loses its header and its metadata.
  send(joined([first, second.subarray(28 + second.readUIntBE(14, 3))]), 4);

  const path = await output(0, 6);
  await expectInStep(path, 4);
  expect(colourAt(path, 9, 20)).toEqual([0, 0, 0]);
});

test.each(['rtmp', 'srt'] as const)('a live picture by %s continues without sound', async (protocol) => {
  const { send, output } = await listening(protocol);
  const sender = send(await clip('flv', "-t 36 -af aselect='not(between(t,5,21))'"), 4);

  await expectInStep(await output(0, 6), 2);
  expect(sender.exitCode).not.toBe(1);
  await expectInStep(await output(0, 15), 5);
});

test.each(['rtmp', 'srt'] as const)('an encoder by %s replaces only a silent one', async (protocol) => {
  const [small, large] = await Promise.all([clip('flv', '-t 30'), clip('flv', '-t 20', '320x180')]);
  const { listener, runs, send, output } = await listening(protocol);
  const first = send(small);
  await output(0, 1);

  await once(send(large), 'exit');
  expect(listener.arrival).toEqual({ number: 1, isTaken: true, isSilent: false });

  first.kill('SIGSTOP');
  send(large, 2);
  await expectInStep(await output(1, 3), 2);
  expect(runs[1]![0]!.renditions).toMatchObject([{ height: 90 }, { height: 180 }]);
});

test.each([
  ['sound', ['-bsf:a', 'noise=drop=lt(pts*tb\\,5)']],
  ['first key frame', ['-ss', '1', '-copyinkf']],
])('an encoder whose %s is late has both tracks', async (_, words) => {
  const { send, output } = await listening('srt');
  send(await clip('ts', '-t 40 -g 175 -sc_threshold 0'), 3, passphrase, words);

  // Before the first key frame there is only sound.
  const { flashes, beeps } = await marksIn(await output(0, 8));
  expect(Math.abs(flashes.at(-1) - beeps.at(-1))).toBeLessThan(0.1);
});

test('the last seconds before the picture stops are published', async () => {
  const { send, output } = await listening('srt');
  send(await clip('ts', '-t 40'), 2, passphrase, ['-bsf:v', 'noise=drop=gte(n\\,150)']);
  await expectInStep(await output(0, 3), 2);
});

test('a live jump in the timestamps leaves the tracks in step', async () => {
  const { send, output } = await listening('rtmp');
  send(await clip('flv', '-t 14 -bf 0'), 4, '', ['-bsf', 'setts=ts=TS+600000*gt(TS\\,5000)']);

  await expectInStep(await output(0, 6), 4);
});

test('strangers at an SRT port start no process and disturb nobody', async () => {
  const path = await clip('flv', '-t 40');
  const { port, listener, send, output } = await listening('srt');
  send(path);
  await output(0, 1);

  const start = vi.spyOn(ffmpeg, 'start');
  const refused = ['', 'a-wrong-passphrase'].flatMap((secret) =>
    [1, 2, 3].map(() => once(send(path, 1, secret), 'exit')),
  );
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  // Each cookie comes back with random key material.
  socket.on('message', (response) => {
    if (response.readInt32BE(36) !== 1) return;
    response.writeInt32BE(-1, 36);
    socket.send([response, Buffer.from([0, 3, 0, 14]), Buffer.alloc(16, 4), randomBytes(40)], port, '127.0.0.1');
  });
  for (let i = 0; i < 2_000; i++) {
    const packet = randomBytes(i % 200);
    if (packet.length > 40 && i % 2 === 0) packet.fill(0, 0, 40).fill(0x80, 0, 1).writeInt32BE(1, 36);
    socket.send(packet, port, '127.0.0.1');
    if (i % 20 === 0) await pause(10);
  }

  for (const [code] of await Promise.all(refused)) expect(code).not.toBe(0);
  await expectInStep(await output(0, 4), 3);
  expect(start).not.toHaveBeenCalled();
  expect(listener).toMatchObject({ problem: '', arrival: { number: 1 } });
});
