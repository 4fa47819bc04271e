import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';

const patient = { timeout: 60_000, interval: 1_000 };
const files = {
  'server.js': `let freeMs = 0;
    require('http').createServer((request, response) => {
      freeMs = Math.max(freeMs, Date.now()) + 20;
      setTimeout(() => response.end('ok'), freeMs - Date.now());
    }).listen(process.env.PORT, process.env.HOST);`,
  'selfman.yaml': `services:
  web:
    command: node server.js
    instances: 1
    max_body_size: 1 KB
    rate_limits:
      POST /login: 1 per hour
`,
};

let apps: HostedApps;
/** The peer of the instance, and the ingress of another one. */
let host: string;
let ingress: string;

beforeAll(async () => {
  apps = await HostedApps.start();
  await apps.deploy('shop', files);

  host = (await apps.app('shop'))!.instances[0]!.peer;
  ingress = await apps.ingress('shop', host);
  await vi.waitUntil(async () => (await ask(ingress, 'shop')) === 'ok', patient);
});
afterAll(() => apps.stop());

async function readAtHost(path: string): Promise<string> {
  const { http } = apps.processes.peers.find(({ name }) => name === host)!;
  return (await fetch(`http://${http}${path}`)).text();
}

test('the limits of the file hold, and why explains them', async () => {
  expect(await ask(ingress, 'shop', '/', 'POST', 'x'.repeat(1_025))).toBe('status 413');
  expect(await ask(ingress, 'shop', '/login', 'POST')).toBe('ok');
  expect(await ask(ingress, 'shop', '/a/../Login', 'POST')).toBe('status 429');

  await expect.poll(() => apps.selfman('why', 'shop'), patient).toContain('exceed a rate limit');
});

test('a flood shows in why, the metrics and the status, and passes once the loop is held', async () => {
  let isOver = false;
  let refusedMs = 0;
  const clients = Array.from({ length: 150 }, async () => {
    while (!isOver) {
      if ((await ask(ingress, 'shop')) === 'status 429') refusedMs = performance.now();
      await pause(300);
    }
  });

  try {
    expect(await apps.selfman('loops')).toMatch(/overload\s+protect/);
    await expect.poll(() => apps.selfman('why', 'shop'), patient).toContain('127.0.0.1 above its fair share');
    await expect.poll(() => readAtHost('/conditions'), patient).toContain('saturated/shop.web');
    expect(await readAtHost('/metrics')).toMatch(/^selfman_app_refusals_total{.*reason="share"} [1-9]/m);

    await apps.selfman('hold', 'overload');
    await expect.poll(() => performance.now() - refusedMs, patient).toBeGreaterThan(4_000);
  } finally {
    isOver = true;
    await Promise.all(clients);
  }
});
