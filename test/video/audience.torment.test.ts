import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { deployKeyIn } from '../../src/cli/connection/deployKey.ts';
import { streamPaths } from '../../src/video/stream/index.ts';
import { until } from '../fixtures/peers/processes.ts';
import { SocketViewer } from './socketViewer.ts';
import { makeClip } from './sources.ts';
import { announcementsOf, infoOf, resourceOf, VideoPeers } from './videoPeers.ts';

const cues = 'WEBVTT\n\n00:00.000 --> 00:01.000\nGrüße\n';
let peers: VideoPeers;
let captions = '';

const linkTo = async (...words: string[]): Promise<string> => (await peers.tv('link', ...words)).trim();
const statusOf = async (url: string): Promise<number> => (await fetch(url, { method: 'HEAD' })).status;

beforeAll(async () => {
  peers = await VideoPeers.start();
  captions = join(peers.processes.folder, 'talk.de.vtt');
  writeFileSync(captions, cues);

  const clip = await makeClip(peers.processes.folder, 'talk.mp4', 1);
  await peers.tv('publish', clip, '--private', '--title', '<b>Results</b>', '--captions', captions);
  await peers.tv('publish', '--test', '--sites', '127.0.0.0/24=north,127.0.0.1=off');
});

afterAll(() => peers.stop());

test('each peer serves a private stream only with a link', async () => {
  const link = await linkTo('talk');
  const { hash, init } = (await announcementsOf(link))[0]!;
  const paths = [
    '',
    'stream.json',
    'master.m3u8',
    '0.m3u8',
    '0.announcements',
    'de.vtt',
    streamPaths.init(init),
    streamPaths.segment(hash),
  ];

  const { mirrors } = await infoOf(link);
  expect(mirrors).toHaveLength(2);
  for (const url of [`${link}/`, ...mirrors].flatMap((base) => paths.map((path) => base + path))) {
    const { status, headers } = await fetch(url, { method: 'HEAD' });
    expect([status, headers.get('cache-control'), headers.get('referrer-policy')]).toEqual([
      200,
      'private, no-store',
      'no-referrer',
    ]);
    expect(await statusOf(url.replace(/~[^/]*/, ''))).toBe(403);
    expect(await statusOf(url.replace('~', '~1'))).toBe(403);
  }

  for (const url of await peers.urls('talk')) expect(await new SocketViewer(url).status).toBe(403);
  for (const url of await peers.urls('test')) expect(await statusOf(`${url}/${streamPaths.segment(hash)}`)).toBe(404);
});

test.each(['expires', 'is revoked'])('a socket closes when its link %s', async (end) => {
  const link = await linkTo('talk', '--expires', end === 'expires' ? '4s' : '1h');
  const mirror = (await infoOf(link)).mirrors[0]!.slice(0, -1);
  const viewer = new SocketViewer(mirror);
  await viewer.received('welcome');

  if (end !== 'expires') await peers.tv('revoke', 'talk');
  await viewer.closed;
  expect(await statusOf(mirror)).toBe(403);
  expect(await statusOf(await linkTo('talk'))).toBe(200);
});

test('captions can be added and removed later', async () => {
  const link = await linkTo('talk');
  expect(await infoOf(link)).toMatchObject({
    title: '<b>Results</b>',
    captions: [{ language: 'de', label: 'Deutsch', path: 'de.vtt' }],
  });

  await peers.tv('set', 'talk', '--captions', `pt-br=${captions}`, '--remove-captions', 'de');
  await until('the change', async () => (await statusOf(`${link}/de.vtt`)) === 404 || undefined);
  expect(String(await resourceOf(link, 'pt-BR.vtt'))).toBe(cues);
});

test('tv list shows a named site, and a range that is off does not share', async () => {
  const url = (await peers.urls('test'))[0]!;
  expect((await infoOf(url)).share).toBe('off');
  expect(await new SocketViewer(url).status).toBe(403);

  const usage = { milliCopies: 500, stalledMs: 1_200 };
  for (const localAddress of ['127.0.0.2', '127.0.0.3'])
    await new SocketViewer(url, { localAddress }).join({ viewers: 1, pieces: 0, latePieces: 0, usage });
  await peers.stream('test', ({ viewers }) => viewers === 2);
  expect(await peers.tv('list')).toMatch(/^test +north +2 +0 +1\.0 +2\.4 s$/m);
});

test('a restored stream stays private', async () => {
  const key = 'ab'.repeat(32);
  const saved = {
    name: 'saved',
    id: key,
    source: { kind: 'test' },
    heights: [],
    share: 'all',
    publicKey: key,
    secretKey: `plain:${key}`,
    isStopped: true,
    linkSeries: key,
    sites: [],
    title: 'Saved',
  };
  const request = { method: 'PUT', headers: deployKeyIn(peers.processes.folder), body: JSON.stringify(saved) };
  await (await fetch(`http://${peers.running[0]!.http}/backups/recovery/stream`, request)).text();

  expect(await peers.stream('saved')).toMatchObject({ isPrivate: true, title: 'Saved' });
});

test.each([
  ['link test', 'is public'],
  ['link talk --expires 4', 'Invalid expiry'],
  ['publish --test --sites 203.0.113.0/33=north', 'Invalid range'],
  [`set talk --captions ${import.meta.filename}`, 'Use a WebVTT file'],
])('tv %s is refused', (line, reason) => expect(peers.tv(...line.split(' '))).rejects.toThrow(reason));
