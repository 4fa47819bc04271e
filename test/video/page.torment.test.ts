import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { browserIn } from '../fixtures/testBed/browser.ts';
import { PlayerPage } from './browsers.ts';

const source = (size: string): string =>
  `-f lavfi -i 'testsrc2=size=${size}:rate=10[out0];sine[out1]' -c:v libx264 -preset ultrafast -tune zerolatency -g 10 -c:a aac`;

async function start() {
  const bed = bedForTest({ machines: 1 });
  await bed.startSystem();
  const browser = await browserIn(bed, bed.network.hub);

  return { peer: bed.first, open: (path: string) => PlayerPage.open(browser, `http://${bed.first.host}${path}`) };
}

test('the page of a file has its title, shape and captions, until the link is revoked', {
  timeout: testMsMax,
}, async () => {
  const { peer, open } = await start();
  writeFileSync(join(peer.home, 'talk.en.vtt'), 'WEBVTT\n\n00:00.000 --> 00:40.000\nGood morning\n');
  await peer.run(`ffmpeg -v error ${source('90x160')} -t 40 talk.mp4 -t 10 song.mp3`);
  await peer.selfman(`tv publish talk.mp4 --private --title '<b>Results</b>' --captions talk.en.vtt`);
  await peer.selfman('tv publish song.mp3 --title Anthem');

  const viewer = await open(new URL(await peer.selfman('tv link talk')).pathname);
  const video = viewer.page.locator('video');
  await viewer.plays();
  const { width, height } = (await video.boundingBox())!;
  expect(width / height).toBeCloseTo(9 / 16);
  expect(await viewer.page.textContent('h1')).toBe('<b>Results</b>');
  expect(await viewer.page.getByText('From the server').isVisible()).toBe(false);
  expect(await viewer.page.getByText('your IP address').isVisible()).toBe(true);

  await viewer.page.getByLabel('Captions').press('ArrowDown');
  const cue = () => video.evaluate(({ textTracks }) => textTracks[0].activeCues?.[0]?.text);
  await expect.poll(cue, { timeout: 10_000 }).toBe('Good morning');
  expect(await viewer.accessibilityProblems()).toEqual([]);

  const playlist = await peer.request('any', `${new URL(viewer.page.url()).pathname}/0.m3u8`);
  await viewer.page.route(`**/${playlist.match(/\w+\.m4s/g)![1]}`, () => undefined);
  await viewer.page.reload();
  const sites = () => peer.selfman('tv list --sites');
  await expect.poll(sites, { timeout: 40_000, interval: 2_000 }).toMatch(/ [1-9]\d*\.\d s$/m);
  await peer.selfman('tv revoke talk');

  const listener = await open('/elsewhere');
  const embedding = { contentType: 'text/html', body: '<script src="/.tv/player.js" data-stream="song"></script>' };
  await listener.page.route('**/elsewhere', (route) => route.fulfill(embedding));
  await listener.page.reload();
  await listener.page.getByText('Anthem').waitFor();
  await listener.page.getByText('Audio only').waitFor();
  await pause(2_000);
  expect((await listener.state()).position).toBeLessThan(0.5);
  await listener.page.getByRole('button', { name: 'Turn sound on' }).press('Enter');
  await listener.until('sound', ({ position }) => position > 1);

  await viewer.says('no longer valid');
  expect(await video.evaluate(({ readyState }) => readyState)).toBe(0);
  expect([...viewer.errors, ...listener.errors]).toEqual([]);
});

test('the page follows an event from before its start to its recording', { timeout: testMsMax }, async () => {
  const { peer, open } = await start();
  const printed = await peer.selfman('tv publish --listen srt://0.0.0.0:9000 --record --renditions 90,180');
  const [url] = /srt:\/\/\S+passphrase\S+/.exec(printed)!;
  const send = (size: string) => peer.spawn(`ffmpeg -nostdin -v quiet -re ${source(size)} -t 180 -f mpegts '${url}'`);

  const viewer = await open('/.tv/live');
  const video = viewer.page.locator('video');
  const button = (name: string) => viewer.page.getByRole('button', { name, exact: true });
  await viewer.says('has not begun');
  expect(await viewer.accessibilityProblems()).toEqual([]);
  await button('Turn sound on').press('Enter');

  const small = send('160x90');
  await viewer.plays(4);
  small.kill('SIGKILL');
  const { position } = await viewer.says('is paused');
  // Longer than the time after which a silent stream is loaded again.
  await pause(24_000);
  expect((await viewer.state()).position).toBeCloseTo(position, 0);

  send('320x180');
  for (const lines of [180, 90]) {
    await viewer.page.getByLabel('Quality').selectOption(`${lines}p`);
    await viewer.until(`${lines} lines`, ({ height }) => height === lines);
  }
  expect(await video.evaluate(({ muted }) => muted)).toBe(false);
  expect(await viewer.accessibilityProblems()).toEqual([]);

  await video.press('Space');
  await pause(13_000);
  await button('Back to live').press('Enter');
  await viewer.plays(3);
  await button('Live').waitFor({ timeout: 5_000 });

  const lastPlayed = video.evaluate(async (element) => {
    const { hls } = document.querySelector('script[src$="player.js"]').player;
    await new Promise((resolve) => {
      for (const event of ['ended', 'emptied']) element.addEventListener(event, resolve);
    });
    return element.ended && hls.latestLevelDetails.fragments.at(-1).relurl;
  });
  await peer.selfman('tv end live');
  await viewer.says('has ended');
  await button('Play the recording').waitFor();
  const playlist = await peer.request('any', '/.tv/live/0.m3u8');
  expect.soft(await lastPlayed).toBe(playlist.match(/\w+\.m4s/g)!.at(-1));
  expect(await viewer.accessibilityProblems()).toEqual([]);

  await button('Play the recording').press('Enter');
  const latecomer = await open('/.tv/live');
  expect((await latecomer.plays()).position).toBeLessThan(5);
  await viewer.plays();
  expect(await viewer.page.evaluate(() => document.querySelector('video')!.duration)).toBeGreaterThan(25);
  expect([...viewer.errors, ...latecomer.errors]).toEqual([]);
});
