import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { HostedApps, program } from '../fixtures/peers/hostedApps.ts';
import { ConsolePage, launchBrowser, patience } from './consolePage.ts';

/* The console is opened through selfman page, which adds the deploy key. */

let apps: HostedApps;
let proxy: ChildProcess;
let browser: Browser;
let ui: ConsolePage;

beforeAll(async () => {
  [apps, browser] = await Promise.all([HostedApps.start(), launchBrowser()]);
  await apps.processes.untilWhole();
  proxy = spawn(process.execPath, [program, 'page', '--data', apps.processes.folder]);
  const [line] = await once(proxy.stdout!, 'data');
  ui = await ConsolePage.open(browser, /http:\S+/.exec(String(line))![0]);
});

afterEach(async () => {
  expect(await ui.accessibilityProblems()).toEqual([]);
  expect(ui.complaints).toEqual([]);
});

afterAll(async () => {
  await browser?.close();
  proxy?.kill();
  await apps?.stop();
});

test('a loop of an application is held, and its database gets another primary', { timeout: 300_000 }, async () => {
  await apps.deploy('farm', {
    'selfman.yaml': `services:
  worker: { command: node main.mjs, instances: 1, depends_on: [data] }
  data: { store: redis }
  db: { store: postgres }`,
    'main.mjs': `import { connect } from 'selfman';
      import { loop, openApp } from 'selfman/app';
      const app = await openApp((await connect(process.env.REDIS_URL)).store);
      app.run('valve', loop('valve', { everyMs: 1000, initial: 'closed', safe: 'closed', measure: () => 0, decide: () => 'open', act: () => {} }));`,
  });
  await ui.visitApp('farm');
  await ui.sees('open', ui.card('Loops of the application'));
  await ui.act('Hold the loop farm/valve');
  await ui.outcome('Held: farm/valve.');
  await ui.sees('closed', ui.card('Loops of the application'));

  const database = async () => (await apps.app('farm'))!.services.find(({ name }) => name === 'db')!.data!;
  await expect.poll(async () => (await database()).state, patience).toBe('ok');
  await ui.visitTab('Data');
  await ui.sees('(standby, lag', ui.card('Databases and folders'));
  const { standby } = await database();
  await ui.act('Move the primary of farm.db', { 'New primary': standby });
  await ui.outcome(`Peer ${standby} is becoming the primary`);
  await ui.card('Databases and folders').getByRole('cell', { name: standby, exact: true }).waitFor();
  await ui.picture('database');
  await ui.act('Stop farm');
  await ui.sees('stopped', ui.card('farm'));
});

test('a stream is listed with its viewers, stopped and started', async () => {
  await ui.visit('Streams');
  await apps.selfman('tv', 'publish', '--test');
  await ui.sees('live', ui.card('Video streams'));
  await ui.card('Video streams').getByRole('cell', { name: '0', exact: true }).first().waitFor();
  await ui.picture('streams');
  await ui.act('Stop the stream test');
  await ui.sees(/^stopped/, ui.card('Video streams'));
  await ui.act('Start the stream test');
  await ui.sees('live', ui.card('Video streams'));
});
