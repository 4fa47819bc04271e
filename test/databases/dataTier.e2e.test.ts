import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connect, DataSystem, databaseApp, query } from '../../bench/hosting/data/dataSystem.mjs';
import { notesApp } from '../../bench/hosting/data/notesApp.mjs';
import { dropAndRestore } from '../../bench/hosting/droppedTable.mjs';
import { loseHolder } from '../../bench/hosting/keptFolder.mjs';
import { loseRole } from '../../bench/hosting/lostPrimary.mjs';
import { deployAgain } from '../../bench/hosting/movedFolder.mjs';
import { pausePrimary } from '../../bench/hosting/pausedPrimary.mjs';
import { int32, message, requestCodes, startupMessage } from '../../src/apps/runner/postgres/gate/wireMessages.ts';
import { outcomeOf } from '../fixtures/peers/processes.ts';

const apps = new DataSystem();
const run = (words: string[], input = '') => apps.selfman(['run', 'shop', '--', ...words], { input });
const copiesOn = ({ data }) => readdirSync(join(data, 'stores')).filter((name) => name.startsWith('shop.db.'));
let firstBackupMs = 0;

beforeAll(async () => {
  await apps.start();
  await apps.deployFiles(databaseApp);
});
afterAll(() => apps.stop());

test('a dump goes in through psql, and the role of the application is no superuser', async () => {
  await run(['psql', '-c', "create extension citext; create table names as select 'Ä'::citext as name"]);
  const dump = await run(['pg_dump', '--no-owner', '--no-acl', '--clean']);
  await run(['psql', '-1', '-v', 'ON_ERROR_STOP=1'], dump);
  expect(await run(['psql', '-Atc', "select lower(name), current_setting('is_superuser') from names"])).toBe('ä|off\n');
});

test('the gate admits only the role of the application, with its password, to its database', async () => {
  const url = await apps.urlAt(apps.running[0]);
  const errorOf = (change) => query(String(Object.assign(new URL(url), change)), 'select 1').catch(String);
  expect(await errorOf({ password: 'wrong' })).toContain('password authentication failed');
  expect(await errorOf({ username: '_selfman' })).toContain('password authentication failed');
  expect(await errorOf({ pathname: '/postgres' })).toContain('the only database here is shop');
  expect(await errorOf({ search: '?replication=database' })).toContain('may not use replication');
  expect(await query(url, "copy (select 1) to program 'true'").catch(String)).toMatch(/superuser|permission denied/);
});

test('a query that is sent with the password waits for the primary', async () => {
  const { port, password } = new URL(await apps.urlAt(apps.peer((await apps.untilWhole()).standby)));
  const login = [startupMessage(196_608, new Map([['user', 'shop']])), message('p', password)];
  const socket = connectTcp(Number(port), '127.0.0.1');
  socket.write(Buffer.concat([...login, message('Q', "select 'ear' || 'ly'"), message('X')]));
  expect(String(Buffer.concat(await socket.toArray()))).toContain('early');
});

test('a statement can be cancelled, but a commit that waits for its standby is never reported as done', async () => {
  const { primary } = await apps.untilWhole();
  const url = await apps.urlAt(apps.peer(primary));
  const client = await connect(url);
  const cancelWhen = async (event: string) => {
    const text = `select from pg_stat_activity where wait_event = '${event}'`;
    await expect.poll(() => query(url, text), { timeout: 30_000 }).toHaveLength(1);
    const request = message('', int32(requestCodes.cancel), int32(client.processID), int32(client.secretKey >>> 0));
    const socket = connectTcp(Number(new URL(url).port), '127.0.0.1').resume();
    socket.write(request);
    await once(socket, 'close');
  };
  const [slept] = await Promise.all([client.query('select pg_sleep(99)').catch(String), cancelWhen('PgSleep')]);
  expect(slept).toContain('canceling statement');
  await client.query('set client_min_messages = error');
  // Without a majority the primary cannot decide to go on alone.
  const others = apps.running.filter(({ name }) => name !== primary);
  for (const peer of others) apps.pause(peer, true);
  const [inserted] = await Promise.all([
    client.query("insert into names values ('x')").catch(String),
    cancelWhen('SyncRep'),
  ]);
  for (const peer of others) apps.resume(peer);
  expect(inserted).toContain('Connection terminated');
});

test('a session keeps its settings and statements in a planned move, and one with a lock is closed', async () => {
  const { standby } = await apps.untilWhole();
  const url = await apps.urlAt(apps.running[0]);
  const moved = await connect(url);
  const locked = await connect(url);
  const statement = { name: 'zone', text: "select current_setting('timezone') || $1::int as zone", values: [1] };
  await moved.query("set timezone = 'Asia/Tokyo'");
  await Promise.all([moved.query(statement), locked.query('select pg_advisory_lock(1)')]);
  await apps.selfman(['apps', 'lead', 'shop', 'db', standby]);
  expect((await moved.query(statement)).rows).toEqual([{ zone: 'Asia/Tokyo1' }]);
  await expect(locked.query('select 1')).rejects.toThrow();
  await moved.end();
});

test.each(['primary', 'standby'])('no acknowledged commit is lost with the machine of the %s', async (role) => {
  expect(await loseRole(apps, role, true)).toMatchObject({ missing: 0 });
});

test('a paused primary acknowledges nothing after another one has taken over', async () => {
  expect(await pausePrimary(apps, 0)).toMatchObject({ acknowledged: 0, missing: 0 });
  expect(await apps.selfman(['why', 'shop'])).toMatch(/leads the database db, because \w does not answer any more/);
});

test('with loops.heal: advise the policy names what stops, and a failover is only proposed', async () => {
  const setHeal = (authority: string) => {
    const file = join(apps.folder, 'policy.yaml');
    writeFileSync(file, `loops.heal: ${authority}\n`);
    return apps.selfman(['policy', 'set', file]);
  };
  const { primary, standby } = await apps.untilWhole();
  const atStandby = (...words: string[]) => apps.selfman(words, { at: apps.peer(standby) });
  const patience = { timeout: 60_000 };

  expect(await setHeal('advise')).toMatch(/these stop: .*failover and new copies of databases/);
  await expect.poll(() => atStandby('loops'), patience).toMatch(/^data +heal +advises/m);

  apps.pause(apps.peer(primary), true);
  await expect
    .poll(() => atStandby('why', 'shop'), patience)
    .toMatch(new RegExp(`${standby} leads the database db.*Advice only`));

  const other = apps.running.find(({ name }) => name !== primary && name !== standby).name;
  await expect(atStandby('apps', 'lead', 'shop', 'db', other)).rejects.toThrow(`Choose ${standby}, which has them all`);
  await atStandby('apps', 'lead', 'shop', 'db', standby);
  await expect.poll(() => atStandby('why', 'shop'), patience).toContain('an operator replaced the failed primary');

  apps.resume(apps.peer(primary));
  await apps.untilWhole();

  await setHeal('act');
  for (const at of apps.running)
    await expect.poll(() => apps.selfman(['loops'], { at }), patience).toMatch(/^data +heal +acts/m);
});

test('a dropped table is restored, and a time without a backup changes nothing', async () => {
  const restored = await dropAndRestore(apps, 100);
  firstBackupMs = restored.backupAtMs;
  expect(restored).toMatchObject({ missing: 0 });
  await expect(apps.selfman(['restore', '--database', 'shop.db', '--at', '1h'])).rejects.toThrow(
    'its backups begin at',
  );
  expect(await run(['psql', '-Atc', 'select count(*) from orders'])).toBe('100\n');
  const metrics = await (await fetch(`http://${apps.running[0].http}/metrics`)).text();
  expect(metrics).toMatch(/^selfman_data_last_backup_timestamp_seconds\{app="shop",service="db"\} \d/m);
});

test('a time just after a failover can be restored', async () => {
  const { standby } = await apps.untilWhole();
  // The restored database gets a base backup of its own.
  await expect.poll(async () => (await apps.data())?.backupAtMs, { timeout: 60_000 }).toBeGreaterThan(firstBackupMs);
  await apps.selfman(['apps', 'lead', 'shop', 'db', standby]);
  await run(['psql', '-c', "insert into orders values ('after the move')"]);
  const at = new Date().toISOString();
  await run(['psql', '-c', 'delete from orders']);
  const search = () => outcomeOf('grep', ['-rq', 'after the move', join(apps.folder, 'backups')]);
  await expect.poll(search, { timeout: 60_000 }).toMatchObject({ code: 0 });
  await apps.selfman(['restore', '--database', 'shop.db', '--at', at]);
  expect(await run(['psql', '-Atc', 'select count(*) from orders'])).toBe('101\n');
});

test('PG-19: of two restores at once both succeed, and the undo of the second has the rows of the first', async () => {
  const count = () => run(['psql', '-Atc', 'select count(*) from orders']);
  const restore = (at: string) => apps.selfman(['restore', '--database', 'shop.db', '--at', at]);

  // The backup of the restored database must have begun before the times.
  await apps.untilWhole();
  const { undoMs } = (await apps.data()).restore;
  await expect.poll(async () => (await apps.data())?.backupAtMs, { timeout: 60_000 }).toBeGreaterThan(undoMs);

  const before = new Date().toISOString();
  await run(['psql', '-c', "insert into orders values ('between')"]);
  const after = new Date().toISOString();

  const first = restore(before);
  await expect.poll(async () => (await apps.data())?.restore.state, { timeout: 60_000 }).toBe('running');
  const [, output] = await Promise.all([first, restore(after)]);
  expect(await count()).toBe('102\n');

  await restore(/To undo this restore: .* --at (.*)/.exec(output)![1]!);
  expect(await count()).toBe('101\n');
});

test('the database of a removed application stays until it is deleted', async () => {
  await apps.untilWhole();
  await expect(apps.selfman(['apps', 'delete-data', 'shop', 'db'])).rejects.toThrow('is in use');
  expect(await apps.selfman(['apps', 'remove', 'shop'])).toContain('The database of db stays');
  await apps.deployFiles(databaseApp);
  expect(await run(['psql', '-Atc', 'select count(*) from orders'])).toBe('101\n');
  await apps.selfman(['apps', 'remove', 'shop']);
  await apps.selfman(['apps', 'delete-data', 'shop', 'db']);
  await expect.poll(() => apps.running.flatMap(copiesOn), { timeout: 30_000 }).toEqual([]);
});

test('a kept folder loses nothing in a deployment, and is whole after a crash of its machine', async () => {
  await apps.deployFiles(notesApp);
  expect(await deployAgain(apps, 1)).toMatchObject({ missing: 0, broken: 0 });
  const { broken, earlier } = await loseHolder(apps, (peer) => apps.crash(peer, true));
  expect([broken, earlier >= 20]).toEqual([0, true]);
  expect(await run(['sh', '-c', `ls ${apps.running[0].data}/stores 2>&1; true`])).not.toContain('shop.web');
});

test('the removal of an application names the folder of an earlier release', async () => {
  await apps.deployFiles({ 'selfman.yaml': 'services:\n  web: { command: /usr/bin/python3 -m http.server $PORT }\n' });
  expect(await apps.selfman(['apps', 'remove', 'shop'])).toContain('The folder of web stays');
});
