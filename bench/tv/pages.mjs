import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { chromium } from 'playwright-core';
import { pause } from '../shared/realSystem.mjs';
import { TestStream } from './testStream.mjs';

const pageCount = 4;
const warmUpMs = 15_000;
const segments = 30;
const flags = ['--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-component-update'];

/** Runs in a page: from now on it counts stalls and samples the latency. */
function observe() {
  const { video, hls } = document.querySelector('script[src$="player.js"]').player;
  window.seen = { stalls: 0, latencies: [] };
  video.addEventListener('waiting', () => window.seen.stalls++);
  setInterval(() => window.seen.latencies.push(hls.latency), 500);
}

/** Returns the stalls and latencies of all pages since the last call. */
async function take(pages) {
  const all = await Promise.all(
    pages.map((page) => page.evaluate(() => [window.seen, (window.seen = { stalls: 0, latencies: [] })][0])),
  );
  const latencies = all.flatMap((one) => one.latencies);
  return [all.reduce((sum, one) => sum + one.stalls, 0), Math.min(...latencies), Math.max(...latencies)];
}

async function measure(stream, browser) {
  const { urls, coordinator } = await stream.report();
  const pages = [];
  for (let i = 0; i < pageCount; i++) {
    pages.push(await browser.newPage({ viewport: { width: 360, height: 640 } }));
    await pages[i].goto(urls[i % urls.length].url);
  }
  await pause(warmUpMs);
  for (const page of pages) await page.evaluate(observe);
  const copies = await stream.copiesIn(segments);
  const steady = await take(pages);
  await stream.system.lose(stream.system.peers.find(({ name }) => name === coordinator));
  await pause(20_000);
  return { copies, steady, killed: await take(pages) };
}

async function run() {
  const stream = new TestStream();
  const executablePath = execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  const browser = await chromium.launch({ executablePath, args: flags });
  try {
    await stream.start();
    const { copies, steady, killed } = await measure(stream, browser);
    const [stalls, least, most] = steady;
    const kilobytes =
      gzipSync(readFileSync(new URL('../../dist/web/player/bundle/player.js', import.meta.url))).length / 1_000;
    const latency = `${least.toFixed(1)} to ${most.toFixed(1)}`;
    return {
      method:
        `${pageCount} pages of Chromium ${browser.version()} play the test stream from three real peers. After ${warmUpMs / 1_000} s, the peers' own counters ` +
        `are read before and after ${segments} segments; they include playlists and control messages. The latency is that of hls.js, sampled twice a second. ` +
        "Then the coordinator's peer is killed.",
      columns: ['phase', 'stalls', 'lowest latency, s', 'highest latency, s'],
      rows: [
        [`${2 * segments} s`, ...steady],
        ['20 s after the kill', ...killed],
      ],
      goals: [
        { what: 'origin copies', figure: copies, goal: 'at most 1.3', isMet: copies <= 1.3 },
        { what: 'latency, s', figure: latency, goal: '4.5 to 6', isMet: least >= 4.5 && most <= 6 },
        { what: 'stalls', figure: stalls, goal: '0', isMet: stalls === 0 },
        { what: 'stalls after the coordinator is killed', figure: killed[0], goal: '0', isMet: killed[0] === 0 },
        { what: 'player without hls.js, kB gzipped', figure: kilobytes, goal: 'at most 60', isMet: kilobytes <= 60 },
      ],
    };
  } finally {
    await browser.close();
    await stream.stop();
  }
}

export const experiment = { title: 'Four browser pages', run };
