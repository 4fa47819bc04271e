import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { databaseApp } from '../../bench/hosting/data/dataSystem.mjs';
import {
  addOrders,
  countOrders,
  DatabaseSystem,
  moment,
  newFolder,
  pathsIn,
  patience,
  verifiedChain,
} from './databaseSystem.ts';

/* One peer, with a small disk for its copies and a backup folder that can hang. It needs root and bindfs. */
const apps = new DatabaseSystem();
const disk = newFolder();
const backups = newFolder();
let mount: ChildProcess;
let stores: string;
/** A time at which there were 1,000 orders. */
let at: string;

const scratchFolders = () => pathsIn(stores, /scratch/);

beforeAll(async () => {
  mount = spawn('bindfs', ['-f', disk, backups]);
  await vi.waitUntil(() => spawnSync('mountpoint', [backups]).status === 0, patience);

  await apps.start(1);
  stores = join(apps.running[0].data, 'stores');
  mkdirSync(stores, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4g', 'tmpfs', stores]);

  await apps.deployFiles(databaseApp);
  await apps.setBackup({ folder: backups, keep: 7 });
  await verifiedChain(disk);
  await apps.sql(addOrders(1, 1_000));
  at = await moment();
});

afterAll(async () => {
  spawnSync('umount', ['--lazy', stores, backups]);
  await apps.stop();
  mount.kill('SIGKILL');
  for (const folder of [disk, backups]) rmSync(folder, { recursive: true });
});

test('the newer backup of another system is not taken, and an undo needs no later commit', async () => {
  const known = pathsIn(join(disk, 'shop.db'));
  const spare = new DatabaseSystem();
  onTestFinished(() => spare.stop());
  await spare.open(1);
  await spare.setBackup({ folder: backups, keep: 1 });
  await verifiedChain(disk, known);
  await spare.stop();

  const afterDrill = await moment();
  await apps.sql('delete from orders where n > 5');
  const undo = await moment();

  await apps.restore('--at', afterDrill);
  expect(await apps.sql(countOrders)).toBe('1000');

  await apps.restore('--at', undo);
  expect(await apps.sql(countOrders)).toBe('5');
});

test('the files from before both restores stay', async () => {
  const replaced = () => apps.directoriesOn(apps.running[0]).filter((path) => path.includes('.replaced-'));

  await expect.poll(replaced, patience).toHaveLength(2);
});

const steps = {
  unpacking: () => scratchFolders().some((folder) => existsSync(join(folder, 'unpacked'))),
  'checking the files': () => scratchFolders().some((folder) => existsSync(join(folder, 'own/data'))),
  replaying: () => scratchFolders().some((folder) => existsSync(join(folder, 'own/data/postmaster.pid'))),
  'taking over': (before: number) => apps.directoriesOn(apps.running[0]).length > before,
};

/** Waits until the newest chain has passed its test restore, which also uses a scratch folder. */
async function untilQuiet(): Promise<void> {
  const { restore } = await apps.data();
  await verifiedChain(
    disk,
    pathsIn(join(disk, 'shop.db')).filter((path) => !path.includes(restore.id)),
  );
}

test.each(Object.entries(steps))('a restore continues after kill -9 while %s', async (_, isReached) => {
  const [peer] = apps.running;
  await untilQuiet();
  await apps.sql('delete from orders where n > 5');

  const before = apps.directoriesOn(peer).length;
  const restored = apps.restore('--at', at);
  await expect.poll(() => isReached(before), { ...patience, interval: 2 }).toBe(true);
  await apps.crash(peer, true);
  await apps.system.start(peer);

  await restored;
  expect(await apps.sql(countOrders)).toBe('1000');
  await expect.poll(scratchFolders, patience).toEqual([]);
});

test.each([400, 560])('with %i MB of free space a restore refuses', async (megabytes) => {
  await apps.sql('delete from orders where n > 5');
  await expect.poll(scratchFolders, patience).toEqual([]);

  const { bavail, bsize } = statfsSync(stores);
  execFileSync('fallocate', ['-l', String(bavail * bsize - megabytes * 2 ** 20), join(stores, 'filler')]);
  onTestFinished(() => rmSync(join(stores, 'filler')));

  await expect(apps.restore('--at', at)).rejects.toThrow('no room for a second copy');
  expect(await apps.sql(countOrders)).toBe('5');
});

test('while the backup disk hangs, only backups and restores fail', async () => {
  await apps.deployFiles({ 'index.html': 'hello' }, 'site');
  const request = ['-sm', '20', '-H', 'host: site.localhost', `http://${await apps.ingress()}`];
  const backupProblem = async () => (await apps.data()).backupProblem;

  mount.kill('SIGSTOP');
  onTestFinished(() => void mount.kill('SIGCONT'));

  await expect(apps.restore('--at', at)).rejects.toThrow(/does not answer|has the folder/);
  await expect.poll(backupProblem, patience).toContain('does not answer');
  expect(String(execFileSync('curl', request))).toBe('hello');
  await apps.sql(addOrders(6, 10));
  const during = await moment();

  mount.kill('SIGCONT');
  await expect.poll(backupProblem, patience).toBeUndefined();
  await apps.restore('--at', during);
  expect(await apps.sql(countOrders)).toBe('10');
});
