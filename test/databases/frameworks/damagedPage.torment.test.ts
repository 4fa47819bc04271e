import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DataSystem, databaseApp, query } from '../../../bench/hosting/data/dataSystem.mjs';

const apps = new DataSystem();
const backups = join(apps.folder, 'backups');
const patience = { timeout: 120_000, interval: 500 };
const megabytes = () => Number.parseInt(execFileSync('du', ['-sm', backups], { encoding: 'utf8' }), 10);
const failedAtMs = () => statSync(join(backups, 'shop.db', 'problem')).mtimeMs;
let url: string;

function damage(peer: string, relation: string): void {
  const stores = join(apps.peer(peer).data, 'stores');
  // The server creates and renames folders meanwhile, which a recursive listing would trip over.
  const own = join(stores, readdirSync(stores).find((name) => name.startsWith('shop.db.'))!, 'own');
  const path = readdirSync(own)
    .map((name) => join(own, name, relation))
    .find(existsSync)!;

  const file = openSync(path, 'r+');
  writeSync(file, 'XXXX', 20_000);
  closeSync(file);
}

beforeAll(async () => {
  await apps.start();
  await apps.deployFiles(databaseApp);

  const { primary, copies } = await apps.untilWhole();
  url = await apps.urlAt(apps.running[0]);
  await query(url, 'create table old as select generate_series(1, 50000) n; create table orders (n int)');
  await query(url, 'vacuum freeze analyze old');

  // A clean shutdown writes the pages to the disk.
  for (const peer of [copies[0].peer, primary]) {
    await apps.selfman(['apps', 'lead', 'shop', 'db', peer]);
    await apps.untilWhole();
  }

  const [{ path }] = await query(url, "select pg_relation_filepath('old') as path");
  damage(primary, path);
  damage(copies[0].peer, path);

  const policy = join(apps.folder, 'policy.yaml');
  mkdirSync(backups);
  writeFileSync(policy, `backup: { folder: ${backups}, keep: 7 }`);
  await apps.selfman(['policy', 'set', policy]);
});
afterAll(() => apps.stop());

test('the healthy standby provides the base backup, and the damage of the primary is reported', async () => {
  await expect.poll(async () => (await apps.data())?.backupAtMs, patience).toBeGreaterThan(0);
  await query(url, 'insert into orders values (1)');

  expect((await apps.data()).problem).toMatch(/has a damaged page in base.*from a standby/);
});

test('retries are slow, take no space, and leave no gap in the problem', async () => {
  await pause(4_000);
  const before = megabytes();

  const failures = new Set([failedAtMs()]);
  while (failures.size < 3) {
    expect((await apps.data()).problem).toContain('damaged page');
    failures.add(failedAtMs());
    await pause(200);
  }

  const [, second, third] = failures;
  expect(third! - second!).toBeGreaterThan(25_000);
  await expect.poll(megabytes, patience).toBeLessThan(before + 4);
});

test('the backup from the standby restores all commits, and the problem ends', async () => {
  await apps.selfman(['restore', '--database', 'shop.db', '--at', new Date().toISOString()]);

  expect(await query(url, 'select count(*) from old, orders')).toEqual([{ count: '50000' }]);
  await expect.poll(async () => (await apps.data())?.problem, patience).toBe('');
});
