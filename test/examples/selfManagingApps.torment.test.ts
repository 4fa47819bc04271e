import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { attempt } from '../../src/foundation/base/index.ts';
import { connect } from '../../src/sdk/client/node/index.ts';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';

const wait = { timeout: 120_000, interval: 250 };
const store = '  data: { store: redis }\n';
let apps: HostedApps;
let redis: Redis;

beforeAll(async () => {
  apps = await HostedApps.start();
  await apps.processes.untilWhole();
  redis = new Redis(apps.processes.peers[0]!.redis).on('error', () => {});
});

afterAll(async () => {
  redis?.disconnect();
  await apps?.stop();
});

const componentsOf = async (app: string, ...words: string[]) =>
  JSON.parse(await apps.selfman('components', '--app', app, '--json', ...words));

/** The id of the Node process of an instance, among those whose home lies in the folder of this test. */
function processOf(instance: string): number {
  const read = (pid: string, file: string) => attempt(() => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? '';
  const marks = [`\0APP_INSTANCE=${instance}\0`, '\0APP_NAME=count\0', `\0HOME=${apps.processes.folder}/`];
  const pid = readdirSync('/proc').find(
    (one) =>
      read(one, 'cmdline').startsWith('node\0') && marks.every((mark) => `\0${read(one, 'environ')}`.includes(mark)),
  );
  if (pid === undefined) throw new Error(`no process of ${instance}`);
  return Number(pid);
}

test('examples/irrigation: an attribute opens a valve, why says so, and a hold closes it', async () => {
  await apps.selfman('deploy', join(import.meta.dirname, '../../examples/irrigation'));
  onTestFinished(() => apps.selfman('apps', 'stop', 'farm').then(() => {}));
  const page = async () => ask(await apps.ingress('farm'), 'farm');
  await expect.poll(() => apps.selfman('why', 'farm/tank'), wait).toContain('tank: stays plenty');
  await expect.poll(() => apps.selfman('loops'), wait).toMatch(/farm\/tank +\S+ +plenty +\d+ +acts/);
  await apps.selfman('components', 'set', '--app', 'farm', 'south/@dry', '60');
  await expect.poll(page, wait).toMatch(/south: moisture \d+, valve open/);
  expect(await apps.selfman('why', 'farm')).toMatch(/south: closed -> open, moisture \d+, dry 60/);
  expect((await componentsOf('farm', '//irrigate[@dry>40]')).nodes).toMatchObject([{ path: 'south' }]);
  expect(await apps.selfman('components', '--app', 'farm', '--state', 'device/00:00:5e:00:53:02')).toContain('south');
  expect(await apps.selfman('hold', 'farm/device')).toContain('Held: farm/device');
  expect(await apps.selfman('loops')).toMatch(/farm\/device .* 3 instances, .* held/);
  await apps.selfman('hold', 'farm/south');
  await expect.poll(page, wait).toMatch(/south: moisture \d+, valve closed/);
}, 400_000);

test('a loop moves after SIGTERM, SIGKILL and a pause, and the paused holder commits nothing afterwards', async () => {
  await apps.deploy('count', {
    'selfman.yaml': `services:\n  worker: { command: node main.mjs, instances: 3, depends_on: [data] }\n${store}`,
    'main.mjs': `
      import { connect } from 'selfman';
      import { loop, openApp } from 'selfman/app';
      const app = await openApp((await connect(process.env.REDIS_URL)).store);
      app.run('count', loop('count', {
        everyMs: 1000, initial: 0, measure: () => 0, decide: (_, count) => count + 1,
        act: (count, { tx, token }) => tx.put('log:' + count, { token, atMs: Date.now(), by: process.env.APP_INSTANCE }),
      }));
      process.once('SIGTERM', () => app.close());`,
  });
  onTestFinished(() => apps.selfman('apps', 'stop', 'count').then(() => {}));
  const log = async () => {
    const keys = await redis.keys('selfman:store:count.data:log:*');
    const values = await Promise.all(keys.map((_, i) => redis.get(`selfman:store:count.data:log:${i + 1}`)));
    return values.map((value) => JSON.parse(value!));
  };
  const gaps: Record<string, number> = {};
  for (const signal of ['SIGTERM', 'SIGKILL', 'SIGSTOP'] as const) {
    await delay(5_000);
    const { token, by } = (await log()).at(-1);
    const pid = processOf(by);
    const sentMs = Date.now();
    process.kill(pid, signal);
    await expect.poll(async () => (await log()).at(-1).token, wait).toBeGreaterThan(token);
    gaps[signal] = (await log()).find((one) => one.token > token).atMs - sentMs;
    if (signal !== 'SIGSTOP') continue;
    await delay(sentMs + 30_000 - Date.now());
    process.kill(pid, 'SIGCONT');
    await delay(3_000);
  }
  console.log('milliseconds until the next commit:', gaps);
  const tokens = (await log()).map(({ token }) => token);
  expect(tokens).toEqual(tokens.toSorted());
  expect(new Set(tokens).size).toBe(4);
}, 300_000);

test('100 components keep their state through a release and a rollback, and a failing conversion is rolled back', async () => {
  const files = (definition: string) => ({
    'selfman.yaml': `services:\n  web: { command: node main.mjs, instances: 3, depends_on: [data] }\n${store}`,
    'main.mjs': `
      import { createServer } from 'node:http';
      import { connect } from 'selfman';
      import { openApp } from 'selfman/app';
      import { attribute, component, shortText, state, upgrade } from 'selfman/component';
      const define = (version, more) => component('meter', {
        version, attributes: { shown: attribute(shortText(99), '') }, ...more,
        setup: (context, id) => {
          let kept;
          context.onStart(() => {
            kept ??= id + '@' + process.env.APP_RELEASE;
            context.attributes.shown = JSON.stringify(kept);
            context.keepState();
          });
          return state({ dump: () => kept, load: (given) => void (kept = given) });
        },
      });
      const v1 = define(1);
      const Meter = ${definition};
      const app = await openApp((await connect(process.env.REDIS_URL)).store);
      await Promise.all(Array.from({ length: 100 }, (_, id) => app.run('m' + id, Meter, id)));
      const server = createServer((_, response) => response.end(Meter.version)).listen(process.env.PORT);
      process.once('SIGTERM', () => { server.close(); app.close(); });`,
  });
  const shown = async () => (await componentsOf('meters')).nodes.map(({ attributes }) => attributes.shown);
  const all = (form: (text: string) => unknown) =>
    Array.from({ length: 100 }, (_, id) => JSON.stringify(form(`${id}@1`)));
  await apps.deploy('meters', files('v1'));
  onTestFinished(() => apps.selfman('apps', 'stop', 'meters').then(() => {}));
  await expect.poll(shown, wait).toEqual(all(String));
  await apps.deploy('meters', files('define(2, { upgrade: upgrade(v1, (text) => ({ text }), ({ text }) => text) })'));
  await expect.poll(shown, wait).toEqual(all((text) => ({ text })));
  await apps.selfman('rollback', 'meters');
  await expect.poll(shown, wait).toEqual(all(String));
  const beganMs = performance.now();
  await fetch(`http://${apps.processes.peers[0]!.http}/apps/meters/components`);
  console.log('milliseconds for a query:', Math.round(performance.now() - beganMs));
  await expect(
    apps.deploy('meters', files('define(3, { upgrade: upgrade(v1, (text) => text.no.field) })')),
  ).rejects.toThrow(/loading the state of version 1 failed/);
  expect(await ask(await apps.ingress('meters'), 'meters')).toBe('1');
  await expect.poll(shown, wait).toEqual(all(String));
}, 600_000);

test('a burst of 3,000 jobs scales a worker from 1 to 8 and back, and no job is lost', async () => {
  await apps.deploy('mail', {
    'selfman.yaml': `services:\n  mailer: { command: node main.mjs, instances: 1-8, depends_on: [data], backlog: { keys: [waiting, active], per_instance: 50 } }\n${store}`,
    'package.json': JSON.stringify({ dependencies: { ioredis: '6.0.0' } }),
    'main.mjs': `
      import { setTimeout as delay } from 'node:timers/promises';
      import { Redis } from 'ioredis';
      const redis = new Redis(process.env.REDIS_URL);
      let isStopping = false;
      process.once('SIGTERM', () => (isStopping = true));
      while (!isStopping) {
        const job = await redis.blmove('waiting', 'active', 'LEFT', 'RIGHT', 1);
        if (job === null) continue;
        await delay(70);
        await redis.multi().sadd('done', job).lrem('active', 1, job).exec();
      }
      redis.disconnect();`,
  });
  const ready = async () => (await apps.app('mail'))!.instances.filter(({ state }) => state === 'ready').length;
  const beganMs = performance.now();
  await redis.rpush('selfman:store:mail.data:waiting', ...Array.from({ length: 3_000 }, (_, i) => i));
  await expect.poll(ready, wait).toBe(8);
  console.log('milliseconds until 8 instances:', Math.round(performance.now() - beganMs));
  await expect.poll(() => redis.scard('selfman:store:mail.data:done'), wait).toBe(3_000);
  await expect.poll(ready, wait).toBe(1);
  expect(await apps.selfman('why', 'mail')).toMatch(
    /gets 8 instances instead of 1.*its backlog is \d+, and an instance is for 50/,
  );
}, 400_000);

test('the phase and the working operations follow peers that are killed and started one by one', async () => {
  const { peers } = apps.processes;
  const { store: client, phase, close } = await connect(peers.map((peer) => peer.redis).join());
  onTestFinished(close);
  const seen: string[] = [];
  const timeoutMs = 2_000;
  await client.put('level', 0);
  for (const step of ['kill', 'start'] as const)
    for (const peer of peers) {
      // A peer without a majority does not become ready.
      peer[step]().catch(() => {});
      void phase.current;
      await delay(10_000);
      const { current } = phase;
      const [write, read, stale] = await Promise.all([
        client.put('level', 1, { timeoutMs }),
        client.get('level', { timeoutMs }),
        client.get('level', { timeoutMs, maxStalenessMs: Infinity }),
      ]);
      const working = Object.entries({ write, read, stale }).filter(([, { ok }]) => ok);
      seen.push([current, ...working.map(([name]) => name)].join(' '));
    }
  const solid = 'solid write read stale';
  const liquid = 'liquid stale';
  expect(seen).toEqual([solid, liquid, 'gaseous', liquid, solid, solid]);
}, 200_000);
