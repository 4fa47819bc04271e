import { type ChildProcess, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { hexOf, type StreamStatus } from '../../src/video/stream/index.ts';
import { LonePeer } from '../backups/lonePeer.ts';
import { run, until } from '../fixtures/peers/processes.ts';
import { expectInStep, flashAndBeep } from './flashAndBeep.ts';
import { announcementsOf, infoOf, resourceOf, VideoPeers } from './videoPeers.ts';

let peers: VideoPeers;
const encoders: ChildProcess[] = [];

beforeAll(async () => {
  peers = await VideoPeers.start();
});

afterAll(async () => {
  for (const encoder of encoders) encoder.kill('SIGKILL');
  await peers.stop();
});

/** Publishes a recorded stream, and returns the URL for its encoder. */
async function publish(name: string, ...words: string[]): Promise<string> {
  const probe = createSocket('udp4').bind(0, '127.0.0.1');
  await once(probe, 'listening');
  const address = `srt://127.0.0.1:${probe.address().port}`;
  probe.close();

  const printed = await peers.tv('publish', '--name', name, '--listen', address, '--record', ...words);
  return /srt:\S+/.exec(printed)![0];
}

function send(url: string, size?: string): void {
  const output = '-t 60 -c:v libx264 -preset ultrafast -g 25 -c:a aac -f mpegts'.split(' ');
  encoders.push(spawn('ffmpeg', ['-re', ...flashAndBeep(size), ...output, url], { stdio: 'ignore' }));
}

async function statusOf(page: string): Promise<StreamStatus> {
  return JSON.parse(String(await resourceOf(page, 'status.json')));
}

/** Waits for three segments that begin from now on, and returns their hashes. */
function nextSegments(page: string): Promise<readonly string[]> {
  const sinceMs = Date.now();
  return until('three segments', async () => {
    const all = await announcementsOf(page).catch(() => []);
    const fresh = all.filter(({ startMs }) => startMs > sinceMs);
    return fresh.length >= 3 ? fresh.map(({ hash }) => hexOf(hash)) : undefined;
  });
}

async function exported(name: string): Promise<string> {
  const file = join(peers.processes.folder, `${name}.mp4`);
  await peers.tv('export', name, file);
  return file;
}

async function pageOf(name: string): Promise<string> {
  return until('a page that answers', async () => {
    const [page] = await peers.urls(name);
    return statusOf(page!).then(
      () => page,
      () => undefined,
    );
  });
}

test('a private link plays the event, and then its recording', async () => {
  const url = await publish('talk', '--private', '--title', 'Talk');
  const page = (await peers.tv('link', 'talk')).trim();
  expect(await statusOf(page)).toMatchObject({
    phase: 'waiting',
    title: 'Talk',
    hasRecording: false,
    mirrors: { length: 2 },
  });
  expect((await fetch(`${page.split('~')[0]}/status.json`)).status).toBe(403);
  expect(JSON.stringify(await peers.stream('talk'))).not.toContain(url.split('=')[1]);

  send(url);
  await nextSegments(page);
  expect((await statusOf(page)).phase).toBe('live');

  encoders.at(-1)!.kill('SIGKILL');
  await until('a pause', async () => (await statusOf(page)).phase === 'paused' || undefined);
  send(url);
  await nextSegments(page);

  await peers.tv('end', 'talk');
  expect(await statusOf(page)).toMatchObject({ phase: 'ended', title: 'Talk', hasRecording: true });
  expect((await infoOf(page)).isLive).toBe(false);
  await expectInStep(await exported('talk'), 4);

  // The ingress does not offer the path for exports.
  const [id] = readdirSync(join(peers.running[0]!.data, 'apps/video/media'));
  for (const prefix of ['', '/.tv/..']) {
    const [response] = await once(get(page, { path: `${prefix}/.tv-peer/${id}/top.m3u8` }), 'response');
    expect(response.resume().statusCode).toBeGreaterThanOrEqual(400);
  }
}, 120_000);

test('a recording is whole after a lost ingest, a larger picture, a stop and a restart of all peers', async () => {
  const url = await publish('faults', '--renditions', '90,180');
  const seen: string[] = [];
  const record = async (size: string): Promise<void> => {
    const page = await pageOf('faults');
    await peers.stream('faults', ({ state }) => state === 'waiting');
    send(url, size);
    seen.push(...(await nextSegments(page)).slice(0, 2));
  };

  await record('160x90');
  await peers.peer((await peers.stream('faults')).ingest).kill();
  await record('320x180');

  await peers.tv('stop', 'faults');
  await Promise.all(peers.running.map((peer) => peer.kill()));
  await Promise.all(peers.processes.peers.map((peer) => peer.start()));
  await peers.tv('start', 'faults');
  await record('160x90');

  const lost = peers.peer((await peers.stream('faults')).coordinator);
  await lost.kill();
  await peers.tv('end', 'faults');

  const page = await pageOf('faults');
  const recorded = (await announcementsOf(page)).map(({ hash }) => hexOf(hash));
  expect(recorded).toEqual(expect.arrayContaining(seen));
  expect(recorded.length).toBeGreaterThanOrEqual(9);
  expect(await announcementsOf(page, 1)).toHaveLength(recorded.length);
  await expectInStep(await exported('faults'), 6);

  await lost.start();
  await peers.stream('faults', ({ copies }) => copies.length === 3);
}, 240_000);

test('the playlist of a stream without a recording ends', async () => {
  await peers.tv('publish', '--test');
  const page = await pageOf('test');

  expect(await peers.tv('end', 'test')).toContain('no recording');
  expect(await statusOf(page)).toMatchObject({ phase: 'ended', hasRecording: false });
  expect(String(await resourceOf(page, '0.m3u8'))).toMatch(/\.m4s\n#EXT-X-ENDLIST\n$/);
}, 60_000);

test('a full disk stops the recording, and the stream goes on', async () => {
  const alone = await VideoPeers.start(1);
  const disk = join(alone.running[0]!.data, 'apps/video/media');
  await run('mkdir', ['-p', disk]);
  // This leaves 400 KiB above the reserve.
  await run('mount', ['-t', 'tmpfs', '-o', `size=${1024 * 1024 + 400}k`, 'tmpfs', disk]);

  try {
    await alone.tv('publish', '--test', '--record');
    await until(
      'the condition',
      async () => (await alone.selfman('status')).out.includes('recording of test has stopped') || undefined,
    );
    await nextSegments((await alone.urls('test'))[0]!);

    await alone.tv('end', 'test');
    expect(await alone.stream('test')).toMatchObject({ state: 'ready', durationMs: expect.closeTo(4_000, -3) });
  } finally {
    await run('umount', ['-l', disk]);
    await alone.stop();
  }
}, 90_000);

test('a backup restores a recording', async () => {
  const [source, target] = await Promise.all([LonePeer.start(), LonePeer.start()]);
  for (const { processes } of [source, target]) onTestFinished(() => processes.stop());

  await source.selfman('tv', 'publish', '--test', '--record');
  await source.selfman('tv', 'end', 'test');
  const [{ durationMs }] = await source.json('/tv');

  const key = join(peers.processes.folder, 'recovery.json');
  await source.setPolicy({ backup: { repository: join(peers.processes.folder, 'restic') } });
  writeFileSync(key, await source.selfman('backups', 'key'));
  await until(
    'the backup',
    async () => {
      const { parts } = await source.json('/backups');
      return parts.filter(({ check }: { check: unknown }) => check).length === 3 || undefined;
    },
    120_000,
  );

  await target.selfman('backups', 'restore', key);
  expect(await target.json('/tv')).toMatchObject([{ state: 'ready', durationMs }]);
}, 240_000);
