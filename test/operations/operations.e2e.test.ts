/** Commands that overlap, are interrupted or cancelled, or lose their peer (docs/operate/operations.md). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import pg from 'pg';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { ConsolePage, launchBrowser } from '../console/consolePage.ts';
import { processesWith } from '../fixtures/peers/hostedApps.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { OperatedSystem, patience } from './operatedSystem.ts';

vi.setConfig({ testTimeout: 400_000 });

let system: OperatedSystem;

const plan = `services:
  web: { command: node server.cjs, instances: 1, depends_on: [db, cache] }
  worker: { command: sleep 86400, instances: 2 }
  db: { store: postgres }
  cache: { store: redis }
jobs:
  report: { command: 'echo counted', schedule: '0 0 1 1 *' }
  mail: { command: sleep 86401, schedule: '0 0 1 1 *' }
`;

function filesOf(text: string, release?: string) {
  return {
    'selfman.yaml': release === undefined ? text : `${text}release: sh -e migrate.sh\n`,
    'server.cjs': "require('http').createServer((_, response) => response.end('ok')).listen(process.env.PORT)",
    'migrate.sh': release ?? '',
  };
}

function deploy(release?: string, ...options: string[]) {
  return system.deploy('shop', filesOf(plan, release), ...options);
}

async function databaseUrl() {
  const { http } = system.apps.processes.peers.find(({ isRunning }) => isRunning)!;

  return (await system.selfman('run', '--http', http, 'shop', '--', 'printenv', 'DATABASE_URL')).trim();
}

async function query(connectionString: string, text: string) {
  const client = new pg.Client({ connectionString }).on('error', () => undefined);
  await client.connect();

  return (await client.query(text).finally(() => client.end())).rows;
}

const sql = (text: string) => vi.waitFor(async () => query(await databaseUrl(), text), patience);
const orders = async () => (await sql('select id from orders order by id')).map(({ id }) => id);
const running = expect.objectContaining({ state: 'running' });
const restore = (at: string) => system.begin(['backups', 'restore', '--database', 'shop.db', '--at', at]);

/** Returns a time that the backups of the present database have. */
async function savedTime(): Promise<string> {
  await system.selfman('status', '--wait');
  await system.selfman('backups', 'now');

  const time = new Date().toISOString();
  await pause(50);
  return time;
}

beforeAll(async () => {
  system = await OperatedSystem.start();
  await deploy().succeeded();
  await sql('create table orders (id int); create table prices as select 5 as n; create table done (n int)');
}, 300_000);

afterAll(() => system?.apps.stop());

test('OPS-3: a secret waits for a migration, whose output the deployment shows', async () => {
  const deployment = await deploy(`[ "$(psql -Atc 'select count(*) from done')" = 0 ] || exit 0
echo migrating
psql -c 'begin; update prices set n = n * 100; select pg_sleep(6); insert into done values (1); commit'`).untilPrinted(
    'migrating',
  );

  expect(await system.selfman('status')).toMatch(
    /shop.v2 +deployment of shop v2 +an operator .* runs the release command on/,
  );
  expect(await system.begin(['secrets', 'set', 'shop', 'LEVEL'], 'debug').succeeded()).toContain(
    'Waiting for the deployment of shop v2',
  );

  expect(await deployment.succeeded()).toContain('v3 takes the place of v2');
  expect(await sql('select n from prices')).toEqual([{ n: 500 }]);
});

test.each([
  ['rollback shop', 'rolled back to v'],
  ['operations cancel shop', 'cancelled it'],
  ['apps stop shop', 'stopped its application'],
])('%s ends a hung migration', async (command, reason) => {
  const deployment = await deploy('echo migrating; sleep 86402').untilPrinted('migrating');
  await system.selfman(...command.split(' '));

  expect(processesWith('sleep 86402')).toEqual([]);
  expect(await deployment.outcome()).toEqual({ code: 1, text: expect.stringContaining(reason) });
});

test('OPS-3: the statement of a cancelled migration ends with it, and is not committed', async () => {
  const statements = () => sql("select pid from pg_stat_activity where query like 'update prices%'");
  const deployment = deploy("psql -c 'update prices set n = 0; select pg_sleep(600)'");
  await expect.poll(statements, patience).toHaveLength(1);

  await system.selfman('operations', 'cancel', 'shop');
  await expect.poll(statements, patience).toEqual([]);

  expect([await deployment.ended, await sql('select n from prices')]).toEqual([1, [{ n: 500 }]]);
});

test('OPS-12: waiting secrets keep their order, and apps stop ends a waiting deployment', async () => {
  const hung = await deploy('echo migrating; sleep 86402').untilPrinted('migrating');
  const waiting = await deploy().untilPrinted('Waiting for');
  const changes = [];
  for (const value of ['first', 'second', 'third'])
    changes.push(await system.begin(['secrets', 'set', 'shop', 'LEVEL'], value).untilPrinted('Waiting for'));

  await system.selfman('apps', 'stop', 'shop');
  expect([await hung.ended, await waiting.outcome()]).toEqual([
    1,
    { code: 1, text: expect.stringContaining('stopped shop') },
  ]);

  for (const change of changes) await change.succeeded();
  await system.deploy('shop', filesOf(plan.replace('instances: 1', 'instances: 1, secrets: [LEVEL]'))).succeeded();
  expect((await system.selfman('run', 'shop', '--', 'printenv', 'LEVEL')).trim()).toBe('third');
});

test('a build is listed, and can be cancelled', async () => {
  const build = system.deploy('slow', {
    'selfman.yaml': 'build: sleep 86403\nservices: { web: { command: sleep 1 } }',
  });
  await expect.poll(() => processesWith('sleep 86403').length, patience).toBeGreaterThan(0);
  expect(await system.selfman('operations', 'slow')).toMatch(/next release of slow +an operator .* builds/);

  await system.selfman('operations', 'cancel', 'slow');
  expect(await build.outcome()).toEqual({ code: 1, text: expect.stringContaining('cancelled it') });
  await expect.poll(() => processesWith('sleep 86403'), patience).toEqual([]);
});

test('OPS-5: a stopped application stays stopped through a secret and a rollback, and says who has stopped it', async () => {
  await system.selfman('apps', 'stop', 'shop');

  expect(await system.begin(['secrets', 'set', 'shop', 'LEVEL'], 'info').succeeded()).toContain('shop is stopped');
  expect(await system.selfman('rollback', 'shop')).toContain('shop is stopped');
  expect(await system.selfman('apps')).toContain('shop is stopped by an operator at 127.0.0.1');

  await deploy().succeeded();
});

test('a job runs now and can be cancelled, and a paused service stays paused through a deployment', async () => {
  expect(await system.selfman('run', 'shop.report')).toContain('counted');

  const job = system.begin(['run', 'shop.mail']);
  await expect.poll(() => processesWith('sleep 86401').length, patience).toBeGreaterThan(0);
  await expect(system.selfman('run', 'shop.mail')).rejects.toThrow('has not ended');

  await system.selfman('operations', 'cancel', 'shop.mail');
  expect([await job.ended, processesWith('sleep 86401')]).toEqual([1, []]);

  await system.selfman('apps', 'stop', 'shop.worker');
  await deploy().succeeded();
  expect(processesWith('sleep 86400')).toEqual([]);

  await system.selfman('apps', 'start', 'shop.worker');
  await expect.poll(() => processesWith('sleep 86400').length, patience).toBeGreaterThan(0);
});

test('OPS-3: a job ends while its peer is suspended', async () => {
  system.begin(['run', 'shop.mail']);
  await expect.poll(() => processesWith('sleep 86401').length, patience).toBeGreaterThan(0);

  const peer = system.peer((await system.operations('shop')).find(({ state }) => state === 'running')!.peer);
  peer.pause();
  try {
    await expect.poll(() => processesWith('sleep 86401'), patience).toEqual([]);
  } finally {
    peer.resume();
  }

  await system.selfman('status', '--wait');
  await expect.poll(() => system.operations('shop'), patience).not.toContainEqual(running);
});

test('the console shows a run, and ends it', async () => {
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const { http, data } = system.peer('a');
  const ui = await ConsolePage.open(browser, `http://${http}/`);

  const job = system.begin(['run', 'shop.mail']);
  await ui.sees(/runs its command on/, ui.card('In progress'));
  expect(await ui.accessibilityProblems()).toEqual([]);
  await ui.picture('operations');

  await ui.act(/End the job/);
  await ui.answer({ 'Deploy key': readFileSync(join(data, 'deploy.key'), 'utf8') });
  expect([await job.ended, ui.complaints]).toEqual([1, []]);
});

test('Ctrl-C says that a restore goes on, and its cancellation keeps the newer rows', async () => {
  const at = await savedTime();
  await sql('insert into orders values (1)');

  const command = await restore(at).untilPrinted('Restoring');
  command.child.kill('SIGINT');
  const { code, text } = await command.outcome();
  expect(code).toBe(130);

  await system.selfman(.../To end it: selfman (.*)/.exec(text)![1]!.split(' '));
  expect(await system.selfman('operations', '--all')).toMatch(/restore of shop.db .* cancelled/);

  await pause(10_000);
  expect(await orders()).toEqual([1]);
});

test('OPS-4, PG-19: a deployment waits for a restore, whose undo has each acknowledged row', async () => {
  const at = await savedTime();
  const url = await databaseUrl();
  const command = await restore(at).untilPrinted('Restoring');
  const deployment = deploy("psql -c 'create table if not exists later ()'");

  const acknowledged: number[] = [];
  for (let id = 100; command.child.exitCode === null; id++) {
    const rows = await query(url, `insert into orders values (${id}) returning id`).catch(() => []);
    acknowledged.push(...rows.map((row) => row.id));
    await pause(20);
  }

  expect(await deployment.succeeded()).toContain('Waiting for the restore of shop.db');
  expect(await sql('select from later')).toEqual([]);

  const kept = await orders();
  const discarded = acknowledged.filter((id) => !kept.includes(id));
  expect(discarded).not.toEqual([]);

  await system.selfman(.../To undo this restore: selfman (.*)/.exec(await command.succeeded())![1]!.split(' '));
  expect(await orders()).toEqual(expect.arrayContaining(discarded));
});

test('OPS-2: the restore of a database goes on at once when its peer dies', async () => {
  await sql('delete from orders');
  const at = await savedTime();
  await sql('insert into orders values (2)');

  const command = await restore(at).untilPrinted('Restoring');
  const doomed = system.peer((await system.apps.app('shop'))!.services.find(({ data }) => data)!.data!.restore!.peer);
  await doomed.kill();
  expect(await command.succeeded()).toContain('shop.db is restored');

  await sql('insert into orders values (3)');
  await doomed.start();
  await system.selfman('status', '--wait');
  expect(await orders()).toEqual([3]);
});

test('OPS-10: the restore of a store goes on when its peer dies, and the application starts on all keys', async () => {
  const [doomed, other] = system.apps.processes.peers;
  const redis = new Redis(await system.apps.storeUrl('shop', other));
  onTestFinished(() => redis.disconnect());

  for (let i = 0; i < 60; i++) await redis.mset(Array.from({ length: 1_000 }, (_, k) => [`${i}:${k}`, k]).flat());
  const at = await savedTime();
  await redis.flushall();

  const command = system.begin(['backups', 'restore', '--store', 'shop.cache', '--at', at]);
  await expect.poll(() => redis.dbsize(), { ...patience, interval: 5 }).toBeGreaterThan(1);
  await doomed!.kill();

  const [operation] = await system.operations('shop');
  expect(operation).toMatchObject({ peer: doomed!.name, isPastReturn: true });
  for (const words of ['rollback shop', 'operations cancel shop'])
    await expect(system.selfman(...words.split(' '))).rejects.toThrow(`operations cancel ${operation!.id} --abandon`);

  expect(await system.selfman('apps', 'start', 'shop')).toContain('Waiting for the restore of shop.cache');
  expect(await redis.dbsize()).toBe(60_000);
  expect(await command.succeeded()).toContain('has taken over from a');

  await doomed!.start();
});

test('the copy of --data-from goes on without its terminal', async () => {
  await savedTime();
  const command = await deploy(undefined, '--env', 'pr', '--data-from', 'shop').untilPrinted('Restoring shop.db as');
  command.child.kill('SIGKILL');

  await expect.poll(async () => (await system.apps.app('shop-pr'))?.release, patience).toBe(1);
  expect(await system.selfman('run', 'shop-pr', '--', 'psql', '-Atc', 'select n from prices')).toBe('500\n');
});
