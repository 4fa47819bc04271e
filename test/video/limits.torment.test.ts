import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type ClientRequest, get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { videoRequestsMax } from '../../src/apps/runner/ingress/limits.ts';
import { joinsPerSecond, socketsMax, stunPerSecond } from '../../src/video/server/limits.ts';
import { streamPaths } from '../../src/video/stream/index.ts';
import { pause, run, until } from '../fixtures/peers/processes.ts';
import { SocketViewer } from './socketViewer.ts';
import { processIdsWith } from './sources.ts';
import { announcementsOf, infoOf, VideoPeers } from './videoPeers.ts';

async function published(peerWords: readonly string[], ...words: string[]): Promise<[VideoPeers, string]> {
  const peers = await VideoPeers.start(1, ['--new', ...peerWords]);
  onTestFinished(() => peers.stop());
  await peers.tv('publish', '--test', ...words);
  return [peers, (await peers.urls('test'))[0]!];
}

test('joins and sockets beyond the limits get 503, and dead viewers are closed', async () => {
  const [, url] = await published(['--trusted-proxies', '127.0.0.1']);
  const viewers: SocketViewer[] = [];
  onTestFinished(() => viewers.forEach(({ socket }) => void socket.terminate()));
  const join = (address: string, count: number, autoPong = true): Promise<number[]> => {
    const added = Array.from(
      { length: count },
      () => new SocketViewer(url, { autoPong, headers: { 'x-forwarded-for': address } }),
    );
    viewers.push(...added);
    return Promise.all(added.map(({ status }) => status));
  };
  expect(new Set(await join('203.0.113.1', 8 * joinsPerSecond, false))).toEqual(new Set([101, 503]));
  await Promise.all(viewers.map(({ closed }) => closed));
  for (let i = 0; i < socketsMax / joinsPerSecond; i++)
    expect(new Set(await join(`203.0.113.${i + 2}`, joinsPerSecond))).toEqual(new Set([101]));
  expect(await join('203.0.113.200', 1)).toEqual([503]);
  expect((await infoOf(url)).name).toBe('test');
});

test('requests beyond the limit get 503, and the waiting ones are served afterwards', async () => {
  const [peers, url] = await published([]);
  const [video] = processIdsWith('video.js', `${peers.processes.folder}/a/apps`);
  const excess = 20;
  const responses: string[] = [];
  const record = async (request: ClientRequest): Promise<void> => {
    const [response] = await once(request, 'response');
    responses.push(`${response.statusCode} ${(await text(response)).split('\n')[0]}`);
  };
  const requests: Promise<void>[] = [];
  process.kill(video!, 'SIGSTOP');
  try {
    for (let i = 0; i < videoRequestsMax + excess; i++) {
      const request = get(`${url}/${streamPaths.master}`, { agent: false });
      requests.push(record(request));
      // A burst would overflow the queue of connections in the kernel.
      if (i % 100 === 0)
        await once(
          get(new URL('/', url), { agent: false }, (other) => other.resume()),
          'close',
        );
    }
    await until('the refusals', async () => responses.length >= excess || undefined);
    expect(responses).toEqual(Array(excess).fill('503 This peer has too many requests for video.'));
  } finally {
    process.kill(video!, 'SIGCONT');
    await Promise.all(requests);
  }
  expect(responses).toContain('200 #EXTM3U');
  expect((await infoOf(url)).name).toBe('test');
});

test('while viewers report late pieces, the loop seeding adds an origin slot and says why', async () => {
  const [peers, url] = await published(['--trusted-proxies', '127.0.0.1']);
  for (const address of ['203.0.113.1', '203.0.113.2']) {
    const viewer = new SocketViewer(url, { headers: { 'x-forwarded-for': address } });
    onTestFinished(() => viewer.socket.terminate());
    await viewer.join({ viewers: 1, pieces: 100, latePieces: 10 });
  }
  const reason = await until('the decision', async () => {
    await pause(2_000);
    return /.*origin slots.*/.exec((await peers.selfman('why', 'test')).out)?.[0];
  });
  expect(reason).toMatch(/origin slots is 2 instead of 1, because 10\.0 % of the pieces were late/);
});

test('at the egress budget requests get 503, the top rendition is dropped, and then new viewers are refused', async () => {
  const [peers, url] = await published(['--video-mbps', '2'], '--renditions', '90,180');
  const statuses = new Set<number>();
  const offered = new Set<number>();
  let path = '';
  let isOver = false;
  const load = (async () => {
    for (; !isOver; await pause(50)) {
      const newest = (await announcementsOf(url, 1).catch(() => [])).at(-1);
      path = newest === undefined ? path : streamPaths.segment(newest.hash);
      const response = await fetch(`${url}/${path}`);
      await response.arrayBuffer();
      statuses.add(response.status);
      await infoOf(url).then(
        ({ renditions }) => offered.add(renditions.length),
        () => undefined,
      );
    }
  })();
  try {
    await until('the refusal of new viewers', async () => (await peers.stream('test')).isFull || undefined, 60_000);
  } finally {
    isOver = true;
    await load;
  }
  expect([statuses, offered]).toEqual([new Set([200, 503]), new Set([2, 1])]);
  await until(
    'the order',
    async () => /too many viewers/.test(await (await fetch(`${url}/${streamPaths.master}`)).text()) || undefined,
  );
  expect((await peers.selfman('why', 'test')).out).toMatch(
    /get 1 of 2 renditions, because a used \d+ % of its egress budget.*\n.*are refused/,
  );
});

test('a peer answers STUN at the port of its ingress, at a limited rate, and names its public URL', async () => {
  const data = mkdtempSync(join(tmpdir(), 'selfman-stun-'));
  onTestFinished(() => rmSync(data, { recursive: true, force: true }));
  const client = join(import.meta.dirname, 'stunClient.mjs');
  const result = JSON.parse(await run('unshare', ['--net', process.execPath, client, data], 100_000));
  expect(result).toMatchObject({ stunUrls: ['stun:tv.example.org:8080'], isPortMapped: true });
  expect(result.printed).toContain('Watch: https://tv.example.org/.tv/test');
  expect(result.responses).toBeGreaterThan(0);
  expect(result.responses).toBeLessThanOrEqual(stunPerSecond * (1 + result.seconds));
});
