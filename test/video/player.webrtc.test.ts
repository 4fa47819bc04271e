import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePort, run } from '../fixtures/peers/processes.ts';
import { launch, PlayerPage } from './browsers.ts';
import { requireOffline } from './offline.ts';
import { sendRtmp } from './sources.ts';
import { VideoPeers } from './videoPeers.ts';

let peers: VideoPeers;
let browser: Browser;
let urls: readonly string[];
const pages: PlayerPage[] = [];

const ownPage = `<!doctype html><video autoplay muted></video><script type="module">
  import Hls from './hls.mjs';
  import { createSwarm } from './swarm.mjs';
  const [swarm, video] = [createSwarm(location.search.slice(1)), document.querySelector('video')];
  window.player = { swarm, video, hls: swarm.attach(new Hls(swarm.config)) };
  player.hls.attachMedia(video);
</script>`;
const modules = { '/hls.mjs': 'node_modules/hls.js/dist/hls.mjs', '/swarm.mjs': 'dist/web/player/bundle/swarm.js' };

/** Another site. It embeds the player under a strict content security policy, or uses `selfman/player`. */
const site = createServer(({ url = '' }, response) => {
  if (url.startsWith('/own')) return response.setHeader('content-type', 'text/html').end(ownPage);
  if (url in modules)
    return response
      .setHeader('content-type', 'text/javascript')
      .end(readFileSync(join(import.meta.dirname, '../..', modules[url])));
  const { origin, host } = new URL(urls[0]!);
  const policy = `default-src 'none'; script-src ${origin}; connect-src ${origin} ws://${host}; media-src blob:`;
  response.writeHead(200, { 'content-type': 'text/html', 'content-security-policy': policy });
  response.end(`<!doctype html><h1>News</h1><script src="${origin}/.tv/player.js" data-stream="test"></script>`);
});

const siteUrl = (): string => `http://localhost:${(site.address() as AddressInfo).port}`;

beforeAll(async () => {
  requireOffline();
  peers = await VideoPeers.start();
  await peers.tv('publish', '--test');
  urls = await peers.urls('test');
  browser = await launch();
  await new Promise<void>((resolve) => site.listen(0, '127.0.0.1', resolve));
});

afterEach(async () => {
  const closed = pages.splice(0);
  await Promise.all(closed.map(({ page }) => page.close()));
  expect(closed.flatMap(({ errors }) => errors)).toEqual([]);
});

afterAll(async () => {
  site.close();
  await browser?.close();
  await peers?.stop();
});

async function open(url: string, prepare?: () => void): Promise<PlayerPage> {
  const page = await PlayerPage.open(browser, url, prepare);
  pages.push(page);
  return page;
}

test('four pages play a live stream and exchange pieces, one of them embedded in another site', async () => {
  for (const url of [urls[0]!, urls[1]!, urls[0]!, siteUrl()]) await open(url);
  for (const page of pages) await page.until('pieces from viewers', ({ siteBytes }) => siteBytes > 100_000);
  const before = await Promise.all(pages.map((page) => page.plays()));
  const after = await Promise.all(pages.map((page) => page.plays(8)));
  const gain = (field: 'originBytes' | 'siteBytes') =>
    after.reduce((sum, one, i) => sum + one[field] - before[i]![field], 0);
  expect(gain('siteBytes')).toBeGreaterThan(gain('originBytes'));
  await peers.stream('test', ({ viewers, sites }) => viewers === 4 && sites === 1);

  const [first] = pages;
  expect(await first!.page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  expect(await first!.page.textContent('body')).toMatch(/From viewers in your network\d+\.\d MB \(\d+%\)/);
  await first!.page.screenshot({ path: join(process.env['SELFMAN_PICTURES'] ?? peers.processes.folder, 'player.png') });

  await first!.page.getByLabel('Share with other viewers').uncheck();
  const alone = await first!.until('no neighbours', ({ neighbours }) => neighbours === 0);
  expect((await first!.plays(6)).siteBytes).toBe(alone.siteBytes);
});

test('a corrupted piece is not played', async () => {
  const forger = await open(urls[0]!, () => {
    const { send } = RTCDataChannel.prototype;
    RTCDataChannel.prototype.send = function (bytes) {
      return send.call(this, bytes.length > 16_000 ? bytes.with(8_000, ~bytes[8_000]) : bytes);
    };
  });
  await forger.plays();
  // In one of eight rings of two, the forger owns no stripe and sends nothing.
  const rejecting = async (tries: number): Promise<PlayerPage> => {
    const page = await open(urls[0]!);
    const seen = await page.until('a rejected piece', ({ rejected }) => rejected > 0, 15_000).catch(() => undefined);
    if (seen !== undefined) return page;
    expect(tries, 'no piece was rejected').toBeGreaterThan(1);
    await pages.pop()!.page.close();
    return rejecting(tries - 1);
  };
  const honest = await rejecting(8);
  await honest.plays(5);
  expect(await honest.page.evaluate(() => document.querySelector('video')!.error)).toBeNull();
});

test('an RTMP source plays in a page with its own hls.js, which changes the rendition', async () => {
  const address = `127.0.0.1:${await freePort()}`;
  await peers.tv('publish', '--listen', address, '--name', 'pushed', '--renditions', '90,180');
  const encoder = sendRtmp(`rtmp://${address}/live`);
  onTestFinished(() => void encoder.kill('SIGKILL'));
  await peers.stream('pushed', ({ state }) => state === 'live');
  const page = await open(`${siteUrl()}/own?${(await peers.urls('pushed'))[0]}`);
  await page.plays();
  for (const [level, height] of [90, 180].entries()) {
    await page.page.evaluate((next) => Object.assign(window.player.hls, { nextLevel: next }).nextLevel, level);
    await page.until(`${height} lines`, (state) => state.height === height);
    await page.plays();
  }
  await peers.tv('remove', 'pushed');
});

test('an HLS source plays, and its page says so when the stream is stopped', async () => {
  await peers.tv('publish', `${urls[0]}/master.m3u8`, '--name', 'copy');
  const page = await open((await peers.urls('copy'))[0]!);
  await page.plays(2);
  await peers.tv('stop', 'copy');
  const { status } = await page.until('a message', (state) => state.status.startsWith('There'), 60_000);
  expect(status).toBe('There is no such stream, or it has stopped.');
});

test('a page goes on playing after its peer, which is also the ingest, is killed', async () => {
  const { ingest, urls: all } = await peers.stream('test');
  const page = await open(all.find(({ peer }) => peer === ingest)!.url);
  await page.plays();
  await peers.peer(ingest!).kill();
  // More than any buffer holds.
  await page.plays(12);
  await peers.peer(ingest!).start();
  await peers.processes.untilWhole();
});

test('a second viewer of a file seeks, and gets most of its bytes from the first', async () => {
  await peers.tv('stop', 'test');
  const file = join(peers.processes.folder, 'talk.mp4');
  const source = ['-f', 'lavfi', '-i', 'testsrc2=size=320x180:rate=10', '-f', 'lavfi', '-i', 'sine', '-t', '90'];
  await run('ffmpeg', ['-v', 'error', ...source, '-preset', 'ultrafast', '-pix_fmt', 'yuv420p', file]);
  await peers.tv('publish', file);
  const [url] = await peers.urls('talk');
  const seek = (page: PlayerPage, seconds: number) =>
    page.page.evaluate(
      (to) => Object.assign(document.querySelector('video')!, { currentTime: to }).currentTime,
      seconds,
    );
  const bufferedEnd = (page: PlayerPage) =>
    page.page.evaluate(() => {
      const { buffered } = document.querySelector('video')!;
      return buffered.length === 0 ? 0 : buffered.end(buffered.length - 1);
    });

  const first = await open(url!);
  await first.plays();
  await expect.poll(() => bufferedEnd(first), { timeout: 30_000 }).toBeGreaterThan(89);
  const second = await open(url!);
  await second.until('the first frame', ({ frames }) => frames > 0);
  await seek(second, 70);
  await second.until('playing after the seek', ({ position }) => position > 72);
  const { originBytes, siteBytes } = await second.state();
  expect(siteBytes / (originBytes + siteBytes)).toBeGreaterThanOrEqual(0.8);
});
