import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Browser, chromium } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';
import { pause, run } from '../fixtures/peers/processes.ts';

const limitMs = 600_000;
const quiet = ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update'];
const folder = mkdtempSync(join(tmpdir(), 'selfman-next-'));
const site = join(folder, 'site');
let apps: HostedApps;
let browser: Browser;

beforeAll(async () => {
  const words = ['--yes', 'create-next-app@latest', site, '--empty', '--yes', '--skip-install', '--disable-git'];
  const env = { ...process.env, NEXT_TELEMETRY_DISABLED: '1' };
  await promisify(execFile)('npx', words, { cwd: folder, env, timeout: limitMs });
  apps = await HostedApps.start();
  browser = await chromium.launch({
    executablePath: (await run('sh', ['-c', 'command -v chromium'])).trim(),
    args: ['--no-sandbox', '--disable-gpu', '--disable-sync', ...quiet],
  });
}, limitMs);

afterAll(async () => {
  await browser?.close();
  await apps?.stop();
  rmSync(folder, { recursive: true });
});

/** Changes what the page says, as the next release does. */
function say(text: string): void {
  const page = join(site, 'app/page.tsx');
  writeFileSync(page, readFileSync(page, 'utf8').replace(/Hello world!|Release \w+/, text));
}

/** Loads the page again and again until `act` is done. Returns what it said, and everything that was broken. */
async function whileLoaded(act: () => Promise<unknown>) {
  const ports = (await apps.app('site'))!.ingresses.map(({ address }) => address.split(':')[1]);
  const page = await browser.newPage();
  const seen = new Set<string>();
  const broken: string[] = [];
  page.on('pageerror', (error) => broken.push(String(error)));
  page.on('response', (response) => {
    if (response.status() >= 400 && !response.url().endsWith('favicon.ico'))
      broken.push(`${response.status()} ${response.url()}`);
  });
  let isOver = false;
  const loading = (async () => {
    while (!isOver) {
      await page.goto(`http://site.localhost:${ports[0]}/`, { waitUntil: 'load' });
      seen.add((await page.locator('main').textContent()) ?? '');
      await pause(100);
    }
  })();
  try {
    await act();
  } finally {
    isOver = true;
    await loading;
    await page.close();
  }
  return { seen: [...seen].sort(), broken };
}

test(
  'what create-next-app makes is deployed by one command, and no page breaks while it is replaced',
  async () => {
    say('Release one');
    expect(await apps.selfman('deploy', site)).toContain('v1 is live');
    say('Release two');
    const { seen, broken } = await whileLoaded(() => apps.selfman('deploy', site));
    expect([seen, broken]).toEqual([['Release one', 'Release two'], []]);
  },
  limitMs,
);

test(
  'no page breaks while the peers are started again one by one, as in an upgrade',
  async () => {
    // With two instances, at least one runs on a peer that restarts.
    await apps.selfman('scale', 'site', 'web=2');
    const states = async () => (await apps.app('site'))!.instances.map(({ state }) => state);
    await expect.poll(states, { timeout: limitMs / 2, interval: 1_000 }).toEqual(['ready', 'ready']);

    // The browser asks the first peer, which therefore comes last, after it.
    const others = apps.processes.peers.filter(({ name }) => name !== 'a');
    const { seen, broken } = await whileLoaded(async () => {
      for (const peer of others) {
        await peer.stop();
        await peer.start();
      }
    });
    expect([seen, broken]).toEqual([['Release two'], []]);
  },
  limitMs,
);
