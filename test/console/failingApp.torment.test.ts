import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';
import { ConsolePage, launchBrowser } from './consolePage.ts';

const patience = { timeout: 120_000, interval: 1_000 };
let apps: HostedApps;
let browser: Browser;

/** Deploys a program that checks host names. */
function deploy(release: string, status: number): Promise<string> {
  return apps.deploy('shop', {
    'selfman.yaml': `services:
  web: { command: node web.cjs, instances: 1, check: /healthz, domains: [shop.localhost], depends_on: [cache] }
  cache: { store: redis }
jobs:
  report: { command: exit 7, schedule: "* * * * *" }
release: ${release}`,
    'web.cjs': `require('node:http').createServer(({ url, headers }, response) => {
  response.writeHead(headers.host === 'shop.localhost' ? ${status} : 400).end(() => url === '/crash' && process.exit(5));
}).listen(process.env.PORT, '127.0.0.1');`,
  });
}

beforeAll(async () => {
  apps = await HostedApps.start();
  browser = await launchBrowser();
});
afterAll(() => Promise.all([browser.close(), apps.stop()]));

test('a first release whose command fails does not start, also not by a rollback to it', async () => {
  await expect(deploy('exit 1', 200)).rejects.toThrow('Nothing starts before the release command');
  await expect(apps.selfman('rollback', 'shop', '--to', 'v1')).rejects.toThrow('Nothing starts before');

  expect(await apps.selfman('run', 'shop', '--', 'printenv', 'APP_NAME')).toContain('shop');
  expect(await apps.app('shop')).toMatchObject({ release: 0, instances: [] });
});

test('a release that is broken under its domain does not replace a good one', async () => {
  await deploy('exit 0', 200);
  await expect(deploy('exit 0', 500)).rejects.toThrow('it answers /healthz with status 500');
});

test('the page of an application shows its crashes and its failed job, and links to its keys', async () => {
  await ask(await apps.ingress('shop'), 'shop', '/crash');
  await expect.poll(() => apps.selfman('why', 'shop'), patience).toMatch(/is restarted, because .*exit code 5/);
  await expect.poll(async () => JSON.stringify((await apps.app('shop'))?.runs), patience).toContain('exit code 7');

  const ui = await ConsolePage.open(browser, `http://${apps.processes.peers[0]!.http}/#/apps?app=shop`);
  await ui.sees('exit code 5', ui.card('Last actions'));
  await ui.picture('failing-application');

  await ui.visitTab('Jobs');
  await ui.sees('failed: exit code 7', ui.card('Jobs').getByRole('table').first());

  await ui.visitTab('Summary');
  await ui.page.getByRole('link', { name: 'Keys of cache' }).click();
  await ui.sees('No key begins with selfman:store:shop.cache:');
});

test('a change in the console waits for a rollout, and is dropped if the user stops waiting', async () => {
  const { http, data } = apps.processes.peers[0]!;
  const ui = await ConsolePage.open(browser, `http://${http}/#/apps?app=shop&tab=domains`);
  const deployment = deploy('sleep 600', 200).catch((error: Error) => error.message);
  await ui.sees('release command', ui.card('In progress'));

  await ui.act('Add a domain', { Domain: 'dropped.example.org' });
  await ui.answer({ 'Deploy key': readFileSync(join(data, 'deploy.key'), 'utf8') });
  await ui.page.getByRole('button', { name: 'Stop waiting' }).click();
  await ui.sees('Nothing was changed.', ui.page.getByRole('dialog'));

  await ui.answer({ Domain: 'kept.example.org' });
  await ui.sees('Waiting for the rollout of shop', ui.page.locator('#notice'));
  await ui.act(/^End: End the deployment/);
  expect(await deployment).toContain('was taken back');

  await ui.sees('kept.example.org', ui.card('Domains'));
  expect((await apps.app('shop'))!.services[0]!.domains).not.toContain('dropped.example.org');
  expect(ui.complaints).toEqual([]);
});
