import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { AlertNotification } from '../../src/management/httpApi/index.ts';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';
import { until } from '../fixtures/peers/processes.ts';

const received: AlertNotification[] = [];
/** The webhook, and an ACME directory that is out of order. */
const server = createServer(async (request, response) => {
  if (request.url === '/hook') received.push((await json(request)) as AlertNotification);
  response.writeHead(request.url === '/hook' ? 204 : 404).end();
});
let origin: string;
let apps: HostedApps;

function setPolicy(more = ''): Promise<string> {
  return until('the policy', () =>
    apps.selfmanWith(`alerts:\n  webhook: ${origin}/hook\n${more}`, 'policy', 'set', '-').catch(() => undefined),
  );
}

function call(status: string, id: string): Promise<AlertNotification> {
  return until(`${status} ${id}`, async () => received.find((one) => one.id === id && one.status === status), 100_000);
}

function deploy(code: string, more = ''): Promise<string> {
  const file = `name: shop\nservices:\n  web: { command: node web.cjs, instances: 1${more} }`;
  return apps.deploy('shop', { 'selfman.yaml': file, 'web.cjs': code });
}

const working = "require('http').createServer((_, response) => response.end()).listen(process.env.PORT);";

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  apps = await HostedApps.start();
  await apps.processes.untilWhole();
});

afterAll(async () => {
  await apps?.stop();
  server.close();
});

const slow = { timeout: 300_000 };

test('a failed backup is reported by one peer, and resolved by the next complete one', slow, async () => {
  const folder = join(apps.processes.folder, 'backups');
  await setPolicy(`backup: { folder: ${folder}, keep: 1, every: 60 s }`);
  expect((await call('firing', 'backup')).text).toContain('The regular backup failed');
  mkdirSync(folder);
  await call('resolved', 'backup');
  expect(received.map(({ status, peer }) => [status, peer])).toEqual([
    ['firing', 'a'],
    ['resolved', 'a'],
  ]);
  await setPolicy('backup: none');
});

test('a release that is rolled back, and a certificate that cannot be ordered', slow, async () => {
  await deploy(working, ', domains: [shop.example.org]');
  await apps.selfman('certificate', 'request', '--email', 'a@example.org', '--directory', `${origin}/directory`);
  await expect(deploy('process.exit(1);', ', domains: [shop.example.org]')).rejects.toThrow();
  expect((await call('firing', 'rollback/shop')).text).toContain('Release v2 of shop was rolled back to v1');
  expect((await call('firing', 'certificate/shop.example.org')).text).toContain('cannot be ordered');
  await deploy(working);
  await call('resolved', 'rollback/shop');
  await call('resolved', 'certificate/shop.example.org');
});

test(
  'a lost majority is reported by a peer that restarted without one, and resolved when the others return',
  slow,
  async () => {
    const [a, b, c] = apps.processes.peers;
    await Promise.all([a!.kill(), b!.kill(), c!.kill()]);
    const starting = c!.start().catch(() => undefined);
    expect(await call('firing', 'majority')).toMatchObject({
      peer: 'c',
      text: expect.stringContaining('cannot reach a, b'),
    });
    await Promise.all([a!.start(), b!.start(), starting]);
    expect(await call('resolved', 'majority')).toMatchObject({ peer: 'c' });
  },
);
