import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connect, DataSystem, databaseApp, query } from '../../bench/hosting/data/dataSystem.mjs';
import { notesApp } from '../../bench/hosting/data/notesApp.mjs';
import { dropAndRestore } from '../../bench/hosting/droppedTable.mjs';
import { loseHolder } from '../../bench/hosting/keptFolder.mjs';
import { loseRole } from '../../bench/hosting/lostPrimary.mjs';
import { deployAgain } from '../../bench/hosting/movedFolder.mjs';
import { pausePrimary } from '../../bench/hosting/pausedPrimary.mjs';

const apps = new DataSystem();
const run = (words: string[], input = '') => apps.selfman(['run', 'shop', '--', ...words], { input });
const copiesOn = ({ folder }) => readdirSync(join(folder, 'stores')).filter((name) => name.startsWith('shop.db.'));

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

test('a session keeps its settings and statements in a planned move, and one with a lock is closed', async () => {
  const { standby } = await apps.untilWhole();
  const url = await apps.urlAt(apps.running[0]);
  const [moved, locked] = [await connect(url), await connect(url)];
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

test('a dropped table is restored, and a time without a backup changes nothing', async () => {
  expect(await dropAndRestore(apps, 100)).toMatchObject({ missing: 0 });
  await expect(apps.selfman(['restore', '--database', 'shop.db', '--at', '1h'])).rejects.toThrow(
    'its backups begin at',
  );
  expect(await run(['psql', '-Atc', 'select count(*) from orders'])).toBe('100\n');
  const metrics = await (await fetch(`http://${apps.running[0].http}/metrics`)).text();
  expect(metrics).toMatch(/^selfman_data_last_backup_timestamp_seconds\{app="shop",service="db"\} \d/m);
});

test('the database of a removed application stays until it is deleted', async () => {
  await apps.untilWhole();
  await expect(apps.selfman(['apps', 'delete-data', 'shop', 'db'])).rejects.toThrow('is in use');
  expect(await apps.selfman(['apps', 'remove', 'shop'])).toContain('The database of db stays');
  await apps.deployFiles(databaseApp);
  expect(await run(['psql', '-Atc', 'select count(*) from orders'])).toBe('100\n');
  await apps.selfman(['apps', 'remove', 'shop']);
  await apps.selfman(['apps', 'delete-data', 'shop', 'db']);
  await expect.poll(() => apps.running.flatMap(copiesOn), { timeout: 30_000 }).toEqual([]);
});

test('a kept folder loses nothing in a deployment, and is whole after a crash of its machine', async () => {
  await apps.deployFiles(notesApp);
  expect(await deployAgain(apps, 1)).toMatchObject({ missing: 0, broken: 0 });
  const { broken, missing, commits } = await loseHolder(apps, (peer) => apps.crash(peer, true));
  expect([broken, missing < commits - 20]).toEqual([0, true]);
  expect(await run(['sh', '-c', `ls ${apps.running[0].folder}/stores 2>&1; true`])).not.toContain('shop.web');
});
