import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { DataSystem, databaseApp, query, Writers } from '../../../bench/hosting/data/dataSystem.mjs';
import { notesApp } from '../../../bench/hosting/data/notesApp.mjs';
import { loseHolder } from '../../../bench/hosting/keptFolder.mjs';

const patience = { timeout: 60_000 };

afterEach(() => vi.unstubAllEnvs());

/** `prepare` runs before the peers start. */
async function start(peers: number, prepare = (_folder: string) => {}): Promise<DataSystem> {
  const apps = new DataSystem();
  onTestFinished(() => apps.stop());
  prepare(apps.folder);
  for (let i = 0; i < peers; i++) await apps.system.add();
  return apps;
}

test('without PostgreSQL, deploy names the package and the peers', async () => {
  const apps = await start(2, (folder) => vi.stubEnv('SELFMAN_POSTGRES_PATH', folder));
  await expect(apps.deployFiles(databaseApp)).rejects.toThrow(/missing on a, b.*apt install postgresql/);
});

test('with two copies the primary goes on alone, and its standby takes over only when told to lose commits', async () => {
  const apps = await start(3);
  const witness = apps.peer('c');
  await witness.stop();
  vi.stubEnv('SELFMAN_POSTGRES_PATH', apps.folder);
  await apps.system.start(witness);
  vi.unstubAllEnvs();
  // The runner of c may not have reported yet, which the warning then says.
  expect(await apps.deployFiles(databaseApp)).toMatch(/PostgreSQL (13 or later is missing|is) on c[.,]/);
  const { primary, standby } = await apps.data();
  const url = await apps.urlAt(witness);
  const writers = await Writers.start(url);
  await apps.crash(apps.peer(standby), true);
  await writers.untilCommits();
  expect(await writers.end(url)).toMatchObject({ missing: 0 });
  await expect(apps.selfman(['leave'], { at: apps.peer(primary) })).rejects.toThrow('only current copy');
  await apps.crash(apps.peer(primary), true);
  await apps.system.start(apps.peer(standby));
  await expect.poll(async () => (await apps.data())?.problem, patience).toContain(`it waits for ${primary}`);
  await expect.poll(() => apps.selfman(['why', 'shop']), patience).toContain(`waits for ${primary}, which alone has`);
  const lead = ['apps', 'lead', 'shop', 'db', standby];
  await expect.poll(() => apps.selfman(lead).catch(String), patience).toContain('add --lose-commits');
  await apps.selfman([...lead, '--lose-commits']);
  await query(url, 'insert into commits values (-1)');
  await apps.system.start(apps.peer(primary));
  await expect.poll(() => apps.data(), patience).toMatchObject({ state: 'ok', primary: standby, standby: primary });
  expect(await apps.selfman(['why', 'shop'])).toContain('an operator gave up the last commits');
});

test('without jails each database and each copied folder has a user of its own', async () => {
  vi.stubEnv('SELFMAN_VOLUMES', 'off');
  const apps = await start(3, (folder) => {
    writeFileSync(join(folder, 'bwrap'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    vi.stubEnv('PATH', `${folder}:${process.env.PATH}`);
  });
  chmodSync(dirname(apps.running[0].data), 0o711);
  await apps.deployFiles(notesApp);
  await apps.deployFiles(databaseApp, 'blog');
  await Promise.all([apps.untilWhole(), apps.untilWhole('blog')]);
  const stores = join(apps.running[0].data, 'stores');
  const folders = readdirSync(stores).map((name) => join(stores, name, 'own'));
  expect(new Set([0, ...folders.map((folder) => statSync(folder).uid)]).size).toBe(3);
  for (const folder of folders)
    await expect(apps.selfman(['run', 'blog', '--', 'ls', folder])).rejects.toThrow('Permission denied');
  const stop = (peer) => peer.stop();
  expect(await loseHolder(apps, stop)).toMatchObject({ missing: 0, broken: 0 });
});

test('a full disk stops writes with a clear message, and they continue when there is room', async () => {
  const apps = await start(1);
  const stores = join(apps.running[0].data, 'stores');
  mkdirSync(stores);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1300m', 'tmpfs', stores]);
  onTestFinished(() => void execFileSync('umount', ['--lazy', stores]));
  await apps.deployFiles(databaseApp);
  const url = await apps.urlAt(apps.running[0]);
  await query(url, 'create table t as select 1 as n');
  execFileSync('fallocate', ['-l', '1000M', join(stores, 'filler')]);
  const fill = () => query(url, 'insert into t select generate_series(1, 100000)').then(() => '', String);
  await expect.poll(fill, patience).toContain('is nearly full, so the database accepts only reads');
  await expect.poll(() => apps.selfman(['status']), patience).toMatch(/Critical: .* accepts only reads/);
  const count = 'select count(*) from t';
  const before = await query(url, count);
  await apps.crash(apps.running[0], true);
  rmSync(join(stores, 'filler'));
  await apps.system.start(apps.peer('a'));
  await expect.poll(async () => (await apps.data())?.state, patience).toBe('exposed');
  const again = await apps.urlAt(apps.running[0]);
  expect(await query(again, count)).toEqual(before);
  await query(again, 'delete from t');
  await expect.poll(() => apps.selfman(['status']), patience).not.toContain('accepts only reads');
});
