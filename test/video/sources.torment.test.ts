import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePort, pause, until } from '../fixtures/peers/processes.ts';
import { makeClip, playedTracks, processIdsWith, sendRtmp } from './sources.ts';
import { announcementsOf, infoOf, VideoPeers } from './videoPeers.ts';

let peers: VideoPeers;
let folder = '';

beforeAll(async () => {
  peers = await VideoPeers.start(1, ['--new']);
  folder = peers.processes.folder;
  await peers.tv('publish', '--test');
});

afterAll(() => peers.stop());

async function publish(name: string, ...words: string[]): Promise<string> {
  await peers.tv('publish', '--name', name, ...words);
  onTestFinished(async () => void (await peers.tv('remove', name)));
  return (await peers.urls(name))[0]!;
}

function send(...words: Parameters<typeof sendRtmp>): ReturnType<typeof sendRtmp> {
  const sender = sendRtmp(...words);
  onTestFinished(() => void sender.kill('SIGKILL'));
  return sender;
}

test('a live HLS source plays', async () => {
  const url = await publish('copy', `${(await peers.urls('test'))[0]}/master.m3u8`);
  expect((await infoOf(url)).renditions).toMatchObject([{ height: 180 }]);
  expect(await playedTracks(url)).toEqual(['video', 'audio']);
});

test('an RTMP source plays, and its stall is reported while other streams continue', async () => {
  const source = `rtmp://127.0.0.1:${await freePort()}/live/key`;
  const sender = send(source, { isServer: true });
  const url = await publish('pulled', source, '--renditions', '90,180');
  expect(await playedTracks(url)).toEqual(['video', 'audio']);
  const [low, high] = await Promise.all([announcementsOf(url, 0), announcementsOf(url, 1)]);
  expect(low[0]).toMatchObject({ sequence: high[0]!.sequence, startMs: high[0]!.startMs });
  sender.kill('SIGSTOP');
  await peers.stream('pulled', ({ state }) => state === 'failing');
  expect(await peers.tv('list')).toMatch(/^test +live.*\npulled: the source has stalled: no segment came for 10 s\.$/m);
});

test('an encoder pushes RTMP, and may come back with other tracks', async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const url = await publish('pushed', '--listen', address);
  const first = send(`rtmp://${address}/live`);
  await peers.stream('pushed', ({ state }) => state === 'live');
  expect(await playedTracks(url)).toEqual(['video', 'audio']);
  first.kill('SIGKILL');
  await peers.stream('pushed', ({ state }) => state === 'waiting');
  send(`rtmp://${address}/live`, { hasAudio: false });
  await until('the second run', async () =>
    (await announcementsOf(url)).find(({ discontinuity }) => discontinuity === 1),
  );
  expect((await announcementsOf(url))[0]!.discontinuity).toBe(0);
});

test('a jump in the timestamps of an encoder is not filled with repeated frames', async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const url = await publish('jumping', '--listen', address);
  // FLV counts milliseconds.
  send(`rtmp://${address}/live`, { words: ['-bsf', 'setts=ts=TS+600000*gt(TS\\,5000)'] });
  await peers.stream('jumping', ({ state }) => state === 'live');
  await pause(10_000);
  const { startMs, sequence, discontinuity } = (await announcementsOf(url)).at(-1)!;
  expect(startMs).toBeLessThan(Date.now() + 4_000);
  expect([sequence > 3, discontinuity]).toEqual([true, 0]);
});

test.each([
  ['silent.mkv', { hasAudio: false }, 'video', /^avc1\.\w{6}$/],
  ['sound.m4a', { hasVideo: false }, 'audio', /^mp4a\.40\.2$/],
])('the file %s plays with its only track', async (name, tracks, type, codecs) => {
  const url = await publish(type, await makeClip(folder, name, 5, tracks));
  expect(await infoOf(url)).toMatchObject({ segments: 3, renditions: [{ codecs: expect.stringMatching(codecs) }] });
  expect(await playedTracks(url, 5)).toEqual([type]);
});

test('a remote playlist cannot name a local file', async () => {
  const clip = await makeClip(folder, 'private.ts', 3);
  const list = `#EXTM3U\n#EXT-X-TARGETDURATION:3\n#EXTINF:3,\nfile://${clip}\n#EXT-X-ENDLIST\n`;
  const server = createServer((_request, response) => response.end(list)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { errors } = await peers.selfman(
    'tv',
    'publish',
    `http://127.0.0.1:${(server.address() as AddressInfo).port}/a.m3u8`,
  );
  expect(errors).toMatch(/^Nothing was published: ffmpeg cannot read the source/);
  writeFileSync(join(folder, 'list.txt'), `ffconcat version 1.0\nfile private.ts\n`);
  expect((await peers.selfman('tv', 'publish', join(folder, 'list.txt'))).errors).toContain('cannot read the file');
});

test('after its video process is killed, a peer ingests in a new epoch with one ffmpeg', async () => {
  const { epoch } = await peers.stream('test');
  const [url] = await peers.urls('test');
  const encoders = processIdsWith(`${folder}/a/apps/video/homes/`, 'testsrc2');
  process.kill(processIdsWith('video.js', `${folder}/a/apps`)[0]!, 'SIGKILL');
  // A player would give up after 404.
  const statuses = new Set<number>();
  await until('the next process', async () => {
    const { status } = await fetch(`${url}/0.m3u8`);
    return (statuses.add(status).has(503) && status === 200) || undefined;
  });
  expect(statuses).not.toContain(404);
  await peers.stream('test', (report) => report.state === 'live' && report.epoch === epoch + 1);
  expect(encoders).not.toEqual([]);
  expect(processIdsWith(`${folder}/a/apps/video/homes/`, 'testsrc2').filter((id) => encoders.includes(id))).toEqual([]);
});
