import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, readSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { processesOf } from '../../bench/hosting/data/dataSystem.mjs';
import { isStopped } from '../../src/apps/runner/machine/processTable.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { expectCleanFileSystem, imageIn, mountIn, mountsOf } from '../fixtures/testBed/volumeFiles.ts';
import { childOf, commandOf, FolderSystem, patience, shellApp } from './copiedFolders/shellApp.ts';

vi.setConfig({ testTimeout: 900_000 });

const deviceOf = ({ data }) => basename(String(execFileSync('findmnt', ['-no', 'SOURCE', mountIn(data)])).trim());

async function deployed(peers) {
  const apps = await FolderSystem.of(peers, 'jail', 'volume');
  await apps.deployFiles(shellApp);

  return apps;
}

async function expectFile(apps, name, text) {
  await expect
    .poll(() => apps.inside(`cat data/${name}; date > data/later; sync data/later`).catch(String), patience)
    .toBe(text);
}

test('the service works again after each kill, and nothing is left of its mount', async () => {
  const apps = await deployed(3);
  const busy =
    'while dd if=/dev/urandom of=data/busy bs=64k count=8 conv=fsync; do sleep 0.02; done > /dev/null 2>&1 &';

  for (const victim of ['blocks', 'runner', 'peer', 'machine']) {
    const holder = await apps.holder();
    await apps.inside(`echo ${victim} > data/note; sync data/note data; ${busy}`);

    if (victim === 'blocks' || victim === 'runner') process.kill(childOf(holder, victim), 'SIGKILL');
    else {
      const sequence = `/sys/block/${deviceOf(holder)}/diskseq`;
      const before = readFileSync(sequence, 'utf8');
      const pids = processesOf(holder);
      await apps.crash(holder, victim === 'machine');

      await expect.poll(() => readFileSync('/proc/mounts', 'utf8'), patience).not.toContain(mountsOf(holder.data));
      await expect.poll(() => readFileSync(sequence, 'utf8'), patience).not.toBe(before);
      await expect.poll(() => pids.filter((pid) => existsSync(`/proc/${pid}/fd/0`)), patience).toEqual([]);
      expectCleanFileSystem(imageIn(holder.data));
      await apps.system.start(holder);
    }

    await expectFile(apps, 'note', victim);
  }

  const device = deviceOf(await apps.holder());
  writeFileSync(`/sys/fs/ext4/${device}/trigger_fs_error`, 'a test');
  await expect.poll(() => apps.selfman(['logs', 'shop']), patience).toMatch(/found an error|cannot be synced/);
  await expectFile(apps, 'note', 'machine');
});

test('a silent standby gives no error, and a paused primary confirms nothing after its successor', async () => {
  const apps = await deployed(3);
  const { standby, primary } = await apps.untilWhole();
  const silent = childOf(apps.peer(standby), 'blocks');

  process.kill(silent, 'SIGSTOP');
  await apps.inside('echo first > data/note; sync data/note data');
  process.kill(silent, 'SIGCONT');
  expect((await apps.app()).instances).toMatchObject([{ peer: primary, restarts: 0 }]);

  const holder = await apps.holder();
  const stale = openSync(join(mountIn(holder.data), 'own/files/note'), 'r+');
  await apps.inside('echo never synced > data/lazy');
  await pause(3_000);

  apps.pause(holder, true);
  await expectFile(apps, 'lazy', 'never synced');
  apps.resume(holder);

  expect(() => writeFileSync(stale, 'stale', { flush: true })).toThrow(/EIO|EROFS/);
  closeSync(stale);

  await apps.untilWhole();
  await apps.selfman(['apps', 'promote', 'shop.web', holder.name]);
  await expectFile(apps, 'note', 'first');
  expect((await apps.app()).instances).toMatchObject([{ peer: holder.name }]);
});

test('a request that may write waits while the synchronous standby has no link (VOL-19)', async () => {
  const apps = await deployed(3);
  const { primary } = await apps.untilWhole();
  const silent = apps.running.filter(({ name }) => name !== primary).map((peer) => childOf(peer, 'blocks'));
  for (const pid of silent) process.kill(pid, 'SIGSTOP');

  // A sync returns when the primary has gone on alone, which is at least 2 s after the loss of the link.
  let isAlone = false;
  const synced = apps.inside('echo first > data/note; sync data/note').finally(() => (isAlone = true));

  const waitsMs = [];
  while (!isAlone) {
    const startMs = performance.now();
    await apps.inside('true');
    waitsMs.push(performance.now() - startMs);
  }

  await synced;
  for (const pid of silent) process.kill(pid, 'SIGCONT');
  expect(Math.max(...waitsMs)).toBeGreaterThan(1_000);
});

test('the service is suspended while its primary may have been replaced, and goes on afterwards (VOL-20)', async () => {
  const apps = await deployed(3);
  await apps.inside('while echo x >> data/ticks; do sleep 0.05; done > /dev/null 2>&1 &');

  const holder = await apps.holder();
  const others = apps.running.filter((peer) => peer !== holder);
  const server = processesOf(holder).find((pid) => commandOf(pid) === 'node\0server.cjs\0');
  const isSuspended = () => isStopped(server);

  for (const peer of others) apps.pause(peer, true);
  await expect.poll(isSuspended, { ...patience, interval: 50 }).toBe(true);
  for (const peer of others) apps.resume(peer);

  await expect.poll(isSuspended, patience).toBe(false);
  await expect.poll(() => apps.inside('head -1 data/ticks').catch(String), patience).toBe('x');
});

test('the last writes of an instance arrive although all peers stop at once', async () => {
  const apps = await FolderSystem.of(3, 'jail', 'volume');
  const save = "() => process.exit(require('fs').writeFileSync('data/note', 'last'))";
  await apps.deployFiles({
    ...shellApp,
    'server.cjs': `${shellApp['server.cjs']} process.on('SIGTERM', () => setTimeout(${save}, 3000));`,
  });
  await apps.untilWhole();

  const peers = apps.running;
  await Promise.all(peers.map((peer) => peer.stop()));
  await Promise.all(peers.map((peer) => apps.system.start(peer)));

  await expectFile(apps, 'note', 'last');
});

test('a comparison repairs a damaged primary and a damaged standby (VOL-7)', async () => {
  const apps = await deployed(3);
  await apps.inside('yes | head -c 1M > data/text; sync data/text');
  const holder = await apps.holder();

  const map = String(execFileSync('filefrag', ['-v', join(mountIn(holder.data), 'own/files/text')]));
  const start = 4_096 * Number(/^ +0: +0\.\. *\d+: +(\d+)/m.exec(map)[1]);
  const images = apps.running.map(({ data }) => openSync(imageIn(data), 'r+'));
  const offsetOf = (i) => start + i * 65_536;
  const byteOf = (image, i) => {
    const byte = Buffer.alloc(1);
    readSync(image, byte, 0, 1, offsetOf(i));
    return String(byte);
  };

  await expect.poll(() => images.map(byteOf), patience).toEqual(['y', 'y', 'y']);
  for (const [i, image] of images.entries()) writeSync(image, 'n', offsetOf(i));
  await apps.selfman(['policy', 'set', '-'], { input: 'scrub: 1 min\n' });

  await expect.poll(() => images.map(byteOf), patience).toEqual(['y', 'y', 'y']);
  expect(await apps.selfman(['logs', 'shop'])).toContain(`The copy on ${holder.name} was damaged`);
  for (const image of images) closeSync(image);
});

test('a volume whose only image is gone does not begin empty, and a restore brings it back', async () => {
  const apps = await deployed(1);
  const [peer] = apps.running;
  await apps.inside('echo saved > data/note');
  await apps.selfman(['policy', 'set', '-'], { input: `backup: { repository: ${apps.folder}/repository }\n` });
  await apps.selfman(['backups', 'now']);

  await apps.crash(peer, true);
  rmSync(imageIn(peer.data));
  await apps.system.start(peer);
  await expect.poll(async () => (await apps.data())?.problem, patience).toContain('its image is missing');

  await apps.selfman(['restore', '--folder', 'shop.web', '--at', '0s']);
  await expectFile(apps, 'note', 'saved');
});

test.each(['jail', 'user'])('an application reaches no device and no other volume (%s)', async (isolation) => {
  const apps = await FolderSystem.of(1, isolation, 'volume');
  const [peer] = apps.running;
  await apps.deployFiles(shellApp);
  await apps.deployFiles(shellApp, 'other');
  await apps.inside('echo secret > data/note; chmod -R a+rX data/');

  const paths = [`/dev/${deviceOf(peer)}`, imageIn(peer.data), join(mountIn(peer.data), 'own/files/note')];
  for (const path of paths) {
    expect(existsSync(path)).toBe(true);
    await expect(apps.inside(`head -c 1 ${path}`, 'other')).rejects.toThrow(/No such file|Permission denied/);
  }

  for (const path of paths.slice(0, 2))
    await expect(apps.inside(`head -c 1 ${path}`)).rejects.toThrow(/No such file|Permission denied/);
  await expect(apps.inside('mknod data/loop b 7 0')).rejects.toThrow('not permitted');
});
