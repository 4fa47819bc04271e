import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { run, until } from '../fixtures/peers/processes.ts';
import { AlertReceivers } from '../fixtures/rigs/alertReceivers.ts';
import { sendRtmp } from '../video/sources.ts';
import { FaultySystem, waitMsMax } from './faultySystem.ts';

const slow = { timeout: 400_000 };
const patience = { timeout: waitMsMax, interval: 500 };
let system: FaultySystem;

beforeAll(async () => {
  system = await FaultySystem.start();

  await system.apps.deploy('shop', {
    'selfman.yaml': `
services:
  web: { command: node web.cjs hang missing, instances: 1, isolation: none, path: /, check: /healthz }
  worker: { command: node worker.mjs, instances: 1, isolation: none, depends_on: [keys] }
  keys: { store: redis }
  db: { store: postgres }
jobs:
  tick: { command: test ! -e ${system.flags}/job, schedule: '* * * * *' }`,
    'web.cjs': system.program,
    'worker.mjs': `
      import { existsSync } from 'node:fs';
      import { connect } from 'selfman';
      import { loop, openApp } from 'selfman/app';
      import { component } from 'selfman/component';
      const check = () => { if (existsSync('${system.flags}/throw')) throw new Error('no sensor'); return 0; };
      const app = await openApp((await connect(process.env.REDIS_URL)).store);
      app.run('valve', loop('valve', { everyMs: 1000, initial: 0, measure: check, decide: () => 0, act: () => {} }));
      app.run('poller', component('poller', { setup: (context) => {
        const poll = context.ref(() => void check());
        setInterval(() => poll.tell(), 500);
      } }));`,
  });
}, slow.timeout);

afterAll(() => system?.stop());

test('requests that hang behind a passing health check, a failing job, and components that throw', slow, async () => {
  const url = `http://${await system.apps.ingress('shop')}/page`;
  const visit = () =>
    get(url, { headers: { host: 'shop.localhost' }, signal: AbortSignal.timeout(3_000) }, (page) => page.resume()).on(
      'error',
      () => {},
    );
  const visitors = setInterval(visit, 1_000);
  onTestFinished(() => clearInterval(visitors));

  system.begin('hang', 'job', 'throw');
  expect(await system.shows('requests/shop.web')).toContain('got no complete response');
  expect(await system.shows('component/shop')).toContain('2 loops or components');
  expect(await system.shows('job/shop.tick')).toMatch(/failed: .*1/);

  system.end('hang', 'job', 'throw');
  for (const id of ['requests/shop.web', 'component/shop', 'job/shop.tick']) await system.clears(id);
});

test('a check that turns 404, and a database whose connections are all in use', slow, async () => {
  const holder = `
import os, psycopg2, time
held = []
try:
    while len(held) < 300: held.append(psycopg2.connect(os.environ['DATABASE_URL']))
except psycopg2.OperationalError:
    while os.path.exists('${system.flags}/hold'): time.sleep(1)`;

  system.begin('missing', 'hold');
  const holding = system.apps.selfmanWith(holder, 'run', 'shop', '/usr/bin/python3');
  expect(await system.shows('check/shop.web')).toContain('answers /healthz with status 404');
  expect(await system.shows('connections/shop.db')).toContain('refuses new clients');

  system.end('missing', 'hold');
  await holding;
  for (const id of ['check/shop.web', 'connections/shop.db']) await system.clears(id);
});

test('a runner that hangs while its peer answers', slow, async () => {
  const { self } = (await system.apps.processes.peers[0]!.status())!;
  const runner = Number(await run('pgrep', ['-P', String(self.processId), '-f', 'runner/main.js']));

  process.kill(runner, 'SIGSTOP');
  const cause = await system.shows('runner/a').finally(() => process.kill(runner, 'SIGCONT'));

  expect(cause).toContain('has not responded');
  await system.clears('runner/a');
});

test('a given certificate that expires soon', slow, async () => {
  const [cert, key] = ['cert.pem', 'key.pem'].map((name) => join(system.flags, name));
  const give = async (days: number) => {
    const words = `req -x509 -nodes -newkey rsa:2048 -subj /CN=example.org -addext subjectAltName=DNS:example.org -days ${days}`;
    await run('openssl', [...words.split(' '), '-out', cert!, '-keyout', key!]);
    await system.apps.selfman('certificate', 'set', 'example.org', '--cert', cert!, '--key', key!);
  };

  // Only a domain that an application serves raises the condition.
  await system.apps.deploy('site', {
    'selfman.yaml': 'services:\n  web: { static: ., domains: [example.org] }',
    'index.html': 'Hello',
  });

  await give(3);
  expect(await system.shows('certificate/example.org')).toContain('expires on');

  await give(90);
  await system.clears('certificate/example.org');
});

test('a live stream whose source has gone', slow, async () => {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const url = `rtmp://127.0.0.1:${probe.address().port}/live/key`;
  probe.close();

  let isSending = true;
  const serve = () => sendRtmp(url, { isServer: true }).once('exit', () => isSending && (source = serve()));
  let source = serve();
  const end = () => {
    isSending = false;
    source.kill('SIGKILL');
  };
  onTestFinished(end);

  await until('the stream', () => system.apps.selfman('tv', 'publish', url).catch(() => undefined), waitMsMax);
  await system.clears('stream-starting/live');

  end();
  expect(await system.shows('stream/live')).toContain('The stream live fails');

  await system.apps.selfman('tv', 'stop', 'live');
  await system.clears('stream/live');
});

test('a receiver that fails is named, and the next peer takes over from a dead sender', slow, async () => {
  const receivers = await AlertReceivers.start();
  onTestFinished(() => receivers.close());

  receivers.outage = { status: 404 };
  await system.setPolicy({ alerts: { webhook: receivers.urlOf('webhook'), heartbeat: receivers.urlOf('heartbeat') } });
  await expect(system.apps.selfman('alerts', 'test')).rejects.toThrow('Not all receivers');
  expect(await system.shows('undelivered/b')).toContain('alerts.heartbeat: it answered with status 404');

  receivers.outage = undefined;
  for (const name of ['a', 'b', 'c']) await system.clears(`undelivered/${name}`);

  const sender = system.apps.processes.peers[0]!;
  await sender.kill();
  const beats = receivers.bodiesAt('heartbeat').length;
  await expect.poll(() => receivers.changes, patience).toContain('firing peer/a');
  await expect.poll(() => receivers.bodiesAt('heartbeat').length, patience).toBeGreaterThan(beats);

  await sender.start();
  await expect.poll(() => receivers.changes, patience).toContain('resolved peer/a');
});
