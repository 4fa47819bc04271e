import { readdirSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { nobleCryptography } from '../../src/video/client/index.ts';
import {
  bytesOfHex,
  hexOf,
  isAuthentic,
  isPieceOf,
  readAnnouncement,
  streamPaths,
  stripeOf,
} from '../../src/video/stream/index.ts';
import { until } from '../fixtures/peers/processes.ts';
import { SocketViewer } from './socketViewer.ts';
import { makeClip, playedTracks, processIdsWith } from './sources.ts';
import { announcementsOf, infoOf, resourceOf, VideoPeers } from './videoPeers.ts';

let peers: VideoPeers;
let folder = '';

beforeAll(async () => {
  peers = await VideoPeers.start();
  folder = peers.processes.folder;
});

afterAll(() => peers.stop());

/** Sends a path as it is, which `fetch` would normalise. */
function statusOf(url: string, path: string, headers: Record<string, string> = {}): Promise<number | undefined> {
  const { hostname: host, port } = new URL(url);
  return new Promise((resolve, reject) => {
    request({ host, port, path, headers }, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end();
  });
}

test('without a stream no process runs beside the peers', async () => {
  expect(await peers.tv('list')).toMatch(/^There are no streams/);
  expect(processIdsWith(`${folder}/`, '/apps')).toEqual([]);
});

test('every peer serves a live stream as signed segments and as plain HLS', async () => {
  expect(await peers.tv('publish', '--test')).toMatch(/^test: live, ingest on [abc]\nWatch: http:.*\/\.tv\/test\n$/);
  const urls = await peers.urls('test');
  for (const url of urls) {
    const info = await infoOf(url);
    expect(info).toMatchObject({ name: 'test', isLive: true, renditions: [{ width: 320, height: 180 }] });
    expect(info.mirrors.toSorted()).toEqual(urls.flatMap((one) => (one === url ? [] : `${one}/`)).sort());
    const [first] = await announcementsOf(url);
    expect(isAuthentic(nobleCryptography, bytesOfHex(info.publicKey), first!)).toBe(true);
    const segment = await resourceOf(url, streamPaths.segment(first!.hash));
    expect(hexOf(nobleCryptography.hash(segment))).toBe(hexOf(first!.hash));
    const part = await fetch(`${url}/${streamPaths.segment(first!.hash)}`, { headers: { range: 'bytes=10-19' } });
    expect([part.status, Buffer.from(await part.arrayBuffer())]).toEqual([206, segment.subarray(10, 20)]);
    expect(part.headers.get('cache-control')).toContain('immutable');
  }
  const { ingest, coordinator } = await peers.stream('test');
  expect(coordinator).not.toBe(ingest);
  expect(await playedTracks(urls[2]!)).toEqual(['video', 'audio']);
});

test('the page has a strict policy, and errors can be read from other origins', async () => {
  const [url, mirror] = await peers.urls('test');
  const policy = (await fetch(url!)).headers.get('content-security-policy');
  expect(policy).toMatch(/^default-src 'none'; script-src 'self';.*media-src 'self' blob:/);
  expect(policy).toContain(`ws://${new URL(mirror!).host}`);
  for (const name of ['player.js', 'hls.js', 'page.css'])
    expect((await fetch(new URL(name, url))).headers.get('content-encoding')).toBe('gzip');
  for (const [method, path, status] of [
    ['GET', '7.m3u8', 404],
    ['GET', '0.announcements?from=x', 400],
    ['POST', streamPaths.info, 405],
    ['OPTIONS', streamPaths.info, 204],
  ] as const) {
    const response = await fetch(`${url}/${path}`, { method });
    expect([response.status, response.headers.get('access-control-allow-origin')]).toEqual([status, '*']);
  }
});

test('the ingress leads neither to admin routes nor to the routes of peers, and changes need the deploy key', async () => {
  const [url] = await peers.urls('test');
  const upgrade = { connection: 'upgrade', upgrade: 'websocket' };
  for (const path of [
    '/.tv/../status',
    '/.tv/%2e%2e/tv',
    '/.tv/test/../../metrics',
    '/.tv/../.tv-peer/1/last/0/0',
    '/.tv-peer/1/last/0/0',
  ])
    for (const headers of [{}, upgrade]) expect(await statusOf(url!, path, headers), path).toBe(404);
  expect(await statusOf(url!, '/.tv/test', { host: 'example.org' })).toBe(200);
  expect((await fetch(`http://${peers.peer('a').http}/tv/test`, { method: 'DELETE' })).status).toBe(403);
});

test('viewers on different peers get pieces, form one site, and are counted', async () => {
  const urls = await peers.urls('test');
  const before = await peers.originBytes('test');
  const body = await resourceOf(urls[0]!, streamPaths.playlist(0));
  // A client cannot choose its address.
  const viewers = urls.map((url, i) => new SocketViewer(url, { headers: { 'x-forwarded-for': `203.0.113.${i}` } }));
  await Promise.all(viewers.map((viewer) => viewer.join()));
  await peers.stream('test', (report) => report.viewers === 3 && report.sites === 1);
  expect(await peers.tv('list')).toMatch(/^NAME +STATE +VIEWERS +SITES +ORIGIN COPIES\ntest +live +3 +1 +\d\.\d\n$/);
  const received = viewers.reduce((sum, one) => sum + one.receivedBytes, body.length);
  expect((await peers.originBytes('test')) - before).toBe(received);
  const viewer = viewers[2]!;
  viewer.send({ kind: 'subscribe', rendition: 0, stripe: 1, from: 0 });
  const announcement = readAnnouncement((await viewer.received('announce')).announcement)!;
  const { index, bytes } = await viewer.received('piece');
  expect(stripeOf(announcement.sequence, index)).toBe(1);
  expect(isPieceOf(nobleCryptography, announcement, index, bytes)).toBe(true);
  const invalid = [Buffer.from([255, 1, 2]), 'text', Buffer.alloc(17 * 1024)];
  for (const [i, one] of viewers.entries()) one.socket.send(invalid[i]!);
  await Promise.all(viewers.map(({ closed }) => closed));
});

test('a file is stored on all peers, in renditions that are no higher than it', async () => {
  const clip = await makeClip(folder, 'My Talk.mp4', 5);
  expect(await peers.tv('publish', clip, '--renditions', '90,720', '--share', 'site')).toMatch(
    /^my-talk: 5 s, stored on a, b, c\n/,
  );
  const [url] = await peers.urls('my-talk');
  expect(await infoOf(url!)).toMatchObject({
    isLive: false,
    segments: 3,
    share: 'site',
    renditions: [{ height: 90 }, { height: 180 }],
  });
  expect((await announcementsOf(url!, 1, 1)).map(({ rendition, sequence }) => [rendition, sequence])).toEqual([
    [1, 1],
    [1, 2],
  ]);
  expect((await peers.selfman('tv', 'publish', clip)).errors).toContain('the stream my-talk exists');
});

test('unreadable sources are refused, and a playlist does not reach local files', async () => {
  const [url] = await peers.urls('test');
  const list = join(folder, 'list.m3u8');
  writeFileSync(list, `#EXTM3U\n#EXT-X-TARGETDURATION:5\n#EXTINF:5,\nfile://${folder}/My Talk.mp4\n#EXT-X-ENDLIST\n`);
  const refusals = [
    [[list], /ffmpeg cannot read the file/],
    [[`file://${list}`], /Invalid source/],
    [['--listen', '127.0.0.1'], /Use a loopback address/],
    [
      [`${url}/missing.m3u8?password=swordfish`],
      /^Nothing was published: ffmpeg cannot read the source: [^?]*404[^?]*$/,
    ],
  ] as const;
  for (const [words, error] of refusals) expect((await peers.selfman('tv', 'publish', ...words)).errors).toMatch(error);
  expect(JSON.parse(await peers.tv('list', '--json'))).toMatchObject([{ state: 'ready' }, { state: 'live' }]);
});

test('after the ingest peer is killed, live video continues without a gap and the file still plays', async () => {
  const { ingest } = await peers.stream('test');
  const { data } = peers.peer(ingest);
  await peers.peer(ingest).kill();
  const [url] = await peers.urls('test');
  const run = await until(
    'a segment of the next epoch',
    async () => {
      const all = await announcementsOf(url!);
      return all.at(-1)?.epoch === 2 ? all : undefined;
    },
    15_000,
  );
  expect(run.map(({ sequence }) => sequence)).toEqual(run.map((_, i) => run[0]!.sequence + i));
  expect(new Set(run.map(({ epoch, discontinuity }) => `${epoch} ${discontinuity}`))).toEqual(new Set(['1 0', '2 1']));
  expect((await peers.selfman('why', 'test')).out).toContain(
    `ingests instead of ${ingest}, because ${ingest} does not answer`,
  );
  expect(await playedTracks((await peers.urls('my-talk'))[1]!, 5)).toEqual(['video', 'audio']);
  await until('the end of its processes', async () => processIdsWith(`${data}/apps`).length === 0 || undefined);
});

test('a stopped stream keeps its files, and removing the last one ends the video processes', async () => {
  const [url] = await peers.urls('my-talk');
  const hasStatus = (status: number) => async () =>
    (await fetch(`${url}/${streamPaths.info}`)).status === status || undefined;
  expect(await peers.tv('stop', 'my-talk')).toBe('Stopped my-talk.\n');
  await until('the stop', hasStatus(404));
  await peers.tv('start', 'my-talk');
  await until('the start', hasStatus(200));
  for (const name of ['my-talk', 'test']) await peers.tv('remove', name);
  const isClean = (data: string): boolean =>
    readdirSync(join(data, 'apps/video/media')).length === 0 &&
    ['video.js', `${data}/apps/video`].every((text) => processIdsWith(`${data}/apps`, text).length === 0);
  await until('the end of video', async () => peers.running.every(({ data }) => isClean(data)) || undefined);
  expect(await (await fetch(url!)).text()).toMatch(/^There is no application/);
});
