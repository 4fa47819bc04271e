import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ConsolePage, launchBrowser } from '../console/consolePage.ts';
import { ask } from '../fixtures/peers/hostedApps.ts';
import { until } from '../fixtures/peers/processes.ts';
import { AlertReceivers } from '../fixtures/rigs/alertReceivers.ts';
import { FaultySystem, waitMsMax } from './faultySystem.ts';

const patience = { timeout: waitMsMax, interval: 500 };
const file = `
name: shop
services:
  web: { command: node web.cjs crash, instances: 1, isolation: none, path: / }
  api: { command: node web.cjs error, instances: 1, isolation: none, path: /api }
  db: { store: postgres }`;

/** Starts Debian's Alertmanager on loopback, and returns its address. */
async function startAlertmanager(folder: string): Promise<string> {
  const config = join(folder, 'alertmanager.yml');
  writeFileSync(config, '{ route: { receiver: none }, receivers: [{ name: none }] }');

  const words = [
    `--config.file=${config}`,
    `--storage.path=${folder}`,
    '--web.listen-address=127.0.0.1:0',
    '--cluster.listen-address=',
  ];
  const server = spawn('prometheus-alertmanager', words);
  onTestFinished(() => void server.kill('SIGKILL'));

  let log = '';
  server.stderr.on('data', (chunk) => (log += chunk));
  return `http://${await until('Alertmanager', async () => /address=(127\.0\.0\.1:[1-9]\d*)/.exec(log)?.[1])}`;
}

test('an outage shows in every view and reaches every receiver, and so does its end', {
  timeout: 400_000,
}, async () => {
  const [system, receivers] = await Promise.all([FaultySystem.start(), AlertReceivers.start()]);
  onTestFinished(() => system.stop().finally(() => receivers.close()));

  const { apps } = system;
  const alertmanager = await startAlertmanager(system.flags);
  const activeAlerts = async () => (await fetch(`${alertmanager}/api/v2/alerts`)).text();
  const urls = ['webhook', 'slack', 'discord', 'ntfy', 'heartbeat'].map((name) => [name, receivers.urlOf(name)]);

  await system.setPolicy({ alerts: { ...Object.fromEntries(urls), alertmanager } });
  expect((await apps.selfman('alerts', 'test')).match(/accepted/g)).toHaveLength(6);
  expect(await activeAlerts()).toContain('SelfmanTest');

  await apps.deploy('shop', { 'selfman.yaml': file, 'web.cjs': system.program });
  expect(await apps.selfman('status', '--wait')).toContain('survives now: 1 failure');

  const ingress = (await apps.app('shop'))!.ingresses.find(({ peer }) => peer === 'c')!.address;
  const visitors = setInterval(() => ['/page', '/api/page'].map((path) => ask(ingress, 'shop', path)), 500);
  onTestFinished(() => clearInterval(visitors));

  system.begin('crash', 'error');
  const ids = ['service/shop.web', 'requests/shop.api'];
  await expect.poll(() => receivers.changes, patience).toEqual(expect.arrayContaining(ids.map((id) => `firing ${id}`)));

  const cause = 'No instance of shop.web is ready';
  for (const name of ['slack', 'discord', 'ntfy'])
    await expect.poll(() => receivers.bodiesAt(name).join(), patience).toContain(`Critical: ${cause}`);
  await expect.poll(activeAlerts, patience).toContain('SelfmanServiceDown');
  expect(await apps.selfman('status')).toContain(cause);
  expect(await apps.selfman('apps')).toMatch(/web .* failing\n.* api .* failing\n/);

  const metrics = await system.get('/metrics');
  expect(metrics).toMatch(/^selfman_condition{kind="service",subject="shop.web".*} 1/m);
  expect(metrics).toMatch(/^selfman_app_failures_total{app="shop",service="web",release="0"} [1-9]/m);

  const failureRates = async () => JSON.parse(await system.get('/history?minutes=5&app=shop')).series.failuresPerSecond;
  await expect.poll(async () => Math.max(...(await failureRates())), patience).toBeGreaterThan(0);

  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const ui = await ConsolePage.open(browser, `http://${apps.processes.peers[1]!.http}/`);
  await ui.sees(cause, ui.card('Needs attention'));
  await ui.sees('failing', ui.card('All applications'));
  await ui.visit('Overview');
  await ui.sees('failing', ui.card('Applications'));
  await ui.sees(/db: database, .* 3 copies/, ui.card('Applications'));
  await ui.picture('outage');
  expect(await ui.page.locator('#health').getAttribute('data-state')).toBe('bad');
  await browser.close();

  system.end('crash', 'error');
  await expect
    .poll(() => receivers.changes, patience)
    .toEqual(expect.arrayContaining(ids.map((id) => `resolved ${id}`)));
  await expect.poll(activeAlerts, patience).not.toContain('SelfmanServiceDown');
  await expect.poll(() => receivers.bodiesAt('heartbeat').length, patience).toBeGreaterThan(2);
});
