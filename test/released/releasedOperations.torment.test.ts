/** The commands of commit 51815f45 begin operations on its own peers, and go on working with those of this version. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { featureLevel } from '../../src/foundation/membership/index.ts';
import { LonePeer } from '../backups/lonePeer.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { OperatedSystem, patience } from '../operations/operatedSystem.ts';

vi.setConfig({ testTimeout: 600_000 });

let system: OperatedSystem;

const plan = `services:
  web: { command: node server.cjs, instances: 1, depends_on: [db, cache] }
  db: { store: postgres }
  cache: { store: redis }
`;
const server = "require('http').createServer((_, response) => response.end('ok')).listen(process.env.PORT)";
const deploy = (name: string, more = '', ...options: string[]) =>
  system.deploy(name, { 'selfman.yaml': plan + more, 'server.cjs': server }, ...options);

const inApp = (app: string, command: string) =>
  vi.waitFor(async () => (await system.selfman('run', app, '--', command)).trim(), patience);
const rows = (app = 'shop') => inApp(app, "psql -Atc 'select count(*) from orders'");
const redis = (words: string) => inApp('shop', `redis-cli --no-auth-warning -u $REDIS_URL ${words}`);

async function savedTime(): Promise<string> {
  await system.selfman('status', '--wait');
  await system.selfman('backups', 'now');

  const time = new Date().toISOString();
  await pause(50);
  return time;
}

beforeAll(async () => {
  system = await OperatedSystem.start(builtCommit('51815f45'));
  await deploy('shop').succeeded();
  await inApp('shop', "psql -c 'create table orders as select 1'");
}, 900_000);

afterAll(() => system?.apps.stop());

test('a restore and a rollout that released peers have begun end after the upgrade', async () => {
  const at = await savedTime();
  await inApp('shop', "psql -c 'insert into orders values (2)'");

  const slow = { 'selfman.yaml': 'services:\n  web: { command: sleep 15; node server.cjs }', 'server.cjs': server };
  const rollout = await system.deploy('blog', slow).untilPrinted('v1 starts');
  const restore = await system
    .begin(['backups', 'restore', '--database', 'shop.db', '--at', at])
    .untilPrinted('Restoring');

  const { peers } = system.apps.processes;
  for (const command of [rollout, restore]) command.child.kill('SIGKILL');
  await Promise.all(peers.map((peer) => peer.kill()));

  for (const peer of peers) peer.checkout = join(import.meta.dirname, '../..');
  await Promise.all(peers.map((peer) => peer.start()));

  const operations = async () => (await fetch(`http://${peers[0]!.http}/operations`)).json();
  const ended = ['database-restore', 'deployment'].map((kind, i) =>
    expect.objectContaining({ kind, app: ['shop', 'blog'][i], state: 'done' }),
  );
  await expect.poll(operations, patience).toEqual(expect.arrayContaining(ended));
  expect(await rows()).toBe('1');

  await expect.poll(async () => (await system.apps.processes.status())?.featureLevel, patience).toBe(featureLevel);
});

test('a released command waits for a migration, and leaves a stopped application stopped', async () => {
  const deployment = await deploy('shop', 'release: sleep 8\n').untilPrinted('v2');
  await system.begin(['secrets', 'set', 'shop', 'LEVEL'], 'debug').succeeded();
  await deployment.ended;
  expect((await system.apps.app('shop'))?.runs.map(({ state }) => state)).toEqual(['done', 'done']);

  await system.selfman('rollback', 'shop');
  await system.selfman('apps', 'stop', 'shop');
  await system.begin(['secrets', 'set', 'shop', 'LEVEL'], 'info').succeeded();
  expect((await system.apps.app('shop'))?.isStopped).toBe(true);

  await deploy('shop').succeeded();
});

test('released commands restore a store and a database, and copy the data', async () => {
  await redis('SET colour green');
  const at = await savedTime();
  await redis('SET colour red');
  await inApp('shop', "psql -c 'insert into orders values (3)'");

  expect(await system.selfman('backups', 'restore', '--store', 'shop.cache', '--at', at)).toContain('To undo');
  await system.selfman('backups', 'restore', '--database', 'shop.db', '--at', at);
  expect([await redis('GET colour'), await rows()]).toEqual(['green', '1']);

  await savedTime();
  await deploy('shop', '', '--env', 'pr', '--data-from', 'shop').succeeded();
  expect(await rows('shop-pr')).toBe('1');
});

test('the released command recovers the whole system on a new peer', async () => {
  const key = join(system.apps.processes.folder, 'recovery.json');
  await savedTime();
  writeFileSync(key, await system.selfman('backups', 'key'));

  const spare = await LonePeer.start();
  onTestFinished(() => spare.processes.stop());
  await system.selfman('backups', 'restore', key, '--data', spare.processes.folder);

  await spare.selfman('apps', 'start', 'shop');
  expect(await spare.selfman('run', 'shop', '--', "psql -Atc 'select count(*) from orders'")).toBe('1\n');
});
