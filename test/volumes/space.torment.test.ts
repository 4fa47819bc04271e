import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, statfsSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { condaPrograms } from '../fixtures/testBed/condaPrograms.ts';
import { imageIn, megabytesOf } from '../fixtures/testBed/volumeFiles.ts';
import { FolderSystem, patience, shellApp } from './copiedFolders/shellApp.ts';

/** Rewrites and syncs one block, which needs no new space. It ends with its first error. */
const load = `head -c 4096 /dev/zero > data/page
  { while dd if=/dev/urandom of=data/page bs=4096 count=1 conv=notrunc,fsync status=none; do sleep 0.05; done; } > $TMPDIR/errors 2>&1 &`;

/** Claims to be the last version without `--sparse`. */
const oldRestic = (programs) => `#!/bin/sh
[ "$1" = version ] && echo restic 0.14.0 || exec ${programs}/restic "$@"`;

function giveSmallDisk({ data }) {
  const stores = join(data, 'stores');
  mkdirSync(stores);
  execFileSync('mke2fs', ['-qF', '-t', 'ext4', '-m', '0', `${data}.disk`, '2G']);
  execFileSync('mount', ['-o', 'loop', `${data}.disk`, stores]);

  onTestFinished(() => void execFileSync('umount', ['--lazy', stores]));
}

/** Leaves this much free, or with a negative number nothing at all. Returns the function that frees the disk again. */
function fill({ data }, megabytes) {
  const filler = join(data, 'stores', `filler${megabytes}`);
  const { bavail, bsize } = statfsSync(join(data, 'stores'));
  spawnSync('fallocate', [`--length=${bavail * bsize - megabytes * 2 ** 20}`, filler]);

  return () => rmSync(filler);
}

test('a volume under load grows, returns its space, and survives full disks (VOL-11)', {
  timeout: 900_000,
}, async () => {
  const apps = await FolderSystem.of(3, 'jail', 'volume');
  for (const peer of apps.running) giveSmallDisk(peer);
  await apps.deployFiles(shellApp);

  const write = (name, megabytes) => apps.inside(`yes | head -c ${megabytes}M > data/${name} && sync data/${name}`);
  const sizes = () => apps.running.map(({ data }) => megabytesOf(imageIn(data)));
  const problem = async () => (await apps.data())?.problem;
  const { primary, standby } = await apps.untilWhole();
  await apps.inside(load);

  await write('small', 40);
  await write('large', 400);
  await expect.poll(() => Math.min(...sizes()), patience).toBeGreaterThan(440);
  await apps.inside('rm data/large');
  await expect.poll(() => Math.max(...sizes()), patience).toBeLessThan(90);

  const freeStandby = fill(apps.peer(standby), -1);
  await write('second', 100);
  await expect.poll(problem, patience).toBe(`the copy on ${standby} fails: its disk is nearly full`);
  freeStandby();
  await apps.untilWhole();

  const freeMost = fill(apps.peer(primary), 600);
  await expect
    .poll(async () => Number(await apps.inside('df -m --output=avail data | tail -1')), patience)
    .toBeLessThan(100);
  await expect(write('third', 300)).rejects.toThrow('No space left on device');
  await expect.poll(() => apps.selfman(['status']).catch(String), patience).toContain('shop.web cannot grow');

  const freeRest = fill(apps.peer(primary), -1);
  await apps.inside('rm data/second data/third; sync data');
  freeRest();
  freeMost();

  await expect.poll(problem, patience).toBe('');
  await write('fourth', 50);
  expect(await apps.inside('cat $TMPDIR/errors; wc -c < data/small')).toBe(String(40 * 2 ** 20));
  expect((await apps.app()).instances).toMatchObject([{ peer: primary, restarts: 0 }]);
  expect(await apps.selfman(['logs', 'shop'])).not.toContain('unmounted');
});

test('preallocation, inodes and the limit raise conditions, and small files return their space', {
  timeout: 900_000,
}, async () => {
  const apps = await FolderSystem.of(1, 'jail', 'volume');
  const [peer] = apps.running;
  giveSmallDisk(peer);
  await apps.deployFiles(shellApp);

  const status = () => expect.poll(() => apps.selfman(['status']).catch(String), patience);
  const imageSize = () => expect.poll(() => megabytesOf(imageIn(peer.data)), patience);

  await apps.inside('mkdir data/t; yes | head -c 160000K | split -d -a4 -b32K - data/t/; sync -f data/');
  await imageSize().toBeGreaterThan(156);
  await apps.inside('rm data/t/*[12346789]');
  await imageSize().toBeLessThan(80);

  // The volume offers the returned space after its next look at the disk.
  const freeMegabytes = async () => Number(await apps.inside('df -m --output=avail data/ | tail -1'));
  await expect.poll(freeMegabytes, patience).toBeGreaterThan(1_201);

  await apps.inside('fallocate --length 1200M data/reserved');
  await status().toMatch(/shop.web has preallocated 1\.\d GiB/);
  expect(await apps.selfman(['disk'])).toMatch(/^shop\.web +\w+ +1\.\d GiB +1\.\d GiB +- /m);
  await apps.inside('rm data/reserved');

  await apps.inside('mkdir data/m; cd data/m; seq 132000 | xargs touch 2> /dev/null || true');
  await status().toContain('it has no inodes left');
  await apps.inside('rm -r data/m');

  await apps.deployFiles({
    ...shellApp,
    'selfman.yaml': shellApp['selfman.yaml'].replace('keep:', 'keep_limit: 100 MiB, keep:'),
  });
  await expect.poll(() => apps.selfman(['apps', 'data']), patience).toContain('limit 100 MiB');
  await expect(apps.inside('yes | head -c 100M > data/large')).rejects.toThrow('No space left on device');
  await status().toContain('it has reached its keep_limit of 100 MiB');

  await apps.inside('rm data/large');
  await status().not.toMatch(/shop.web (cannot grow|uses|has preallocated)/);

  // Less is left than the reserve of a disk.
  await apps.selfman(['files', 'put', 'shop.web', join(apps.folder, 'shop'), 'imported']);
  expect(await apps.inside('ls data/imported')).toContain('server.cjs');
});

test('restore points go before a write fails, and a restore needs room for the files once (POINT-3)', {
  timeout: 900_000,
}, async () => {
  const apps = await FolderSystem.of(1, 'jail', 'volume');
  const [peer] = apps.running;
  giveSmallDisk(peer);
  await apps.deployFiles(shellApp);

  const write = (name, word, megabytes) =>
    apps.inside(
      `yes ${word} | dd of=data/${name} bs=1M count=${megabytes} iflag=fullblock conv=notrunc,fsync status=none`,
    );

  await write('file', 'old', 150);
  await apps.selfman(['points', 'create', 'shop']);
  await write('file', 'new', 150);
  await apps.selfman(['apps', 'restore', 'shop', '--point', 'p1']);
  expect(await apps.inside('tail -1 data/file')).toBe('old');
  await expect.poll(() => apps.selfman(['disk', 'shop']), patience).toMatch(/^points +3\d\d MiB/m);

  await write('large', 'more', 1_000);
  expect(await apps.selfman(['points', 'shop'])).toMatch(/p1 of shop has lost shop.web.*p2 of shop has lost/s);
  await expect.poll(() => apps.selfman(['status']).catch(String), patience).toContain('lost 1 protected restore point');

  await apps.inside('truncate --size 450M data/large');
  await expect.poll(() => megabytesOf(imageIn(peer.data)), patience).toBeLessThan(700);
  const policy = join(peer.data, 'policy.yaml');
  writeFileSync(policy, `backup:\n  repository: ${peer.data}.repository\n`);
  await apps.selfman(['policy', 'set', policy]);
  await apps.selfman(['backups', 'now']);

  await write('file', 'new', 1);
  await apps.selfman(['backups', 'restore', '--folder', 'shop.web', '--at', '0s']);
  await expect.poll(() => apps.inside('head -1 data/file').catch(String), patience).toBe('old');
});

test('a sparse file that is longer than the disk is verified and restored', { timeout: 600_000 }, async () => {
  const restic = await condaPrograms('restic');
  const programs = mkdtempSync(join(tmpdir(), 'selfman-programs-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(programs, { recursive: true });
  });
  vi.stubEnv('PATH', `${programs}:${process.env.PATH}`);

  const apps = await FolderSystem.of(1, 'jail', 'volume');
  const [peer] = apps.running;
  giveSmallDisk(peer);
  await apps.deployFiles(shellApp);
  await apps.inside('echo old > "data/a map"; truncate --size 2500M "data/a map"; echo end >> "data/a map"');

  writeFileSync(join(programs, 'restic'), oldRestic(restic), { mode: 0o755 });
  const policy = join(peer.data, 'policy.yaml');
  writeFileSync(policy, `backup:\n  repository: ${peer.data}.repository\n`);
  await apps.selfman(['policy', 'set', policy]);
  await expect(apps.selfman(['backups', 'now'])).rejects.toThrow('Install restic 0.15');
  expect(await apps.selfman(['logs', 'shop'])).toContain('"a map" is a sparse file');

  rmSync(join(programs, 'restic'));
  symlinkSync(join(restic, 'restic'), join(programs, 'restic'));
  await apps.inside('echo new > "data/a map"');
  await apps.selfman(['backups', 'restore', '--folder', 'shop.web', '--at', '0s']);

  const ends = 'head -c 4 "data/a map"; tail -c 4 "data/a map"';
  await expect.poll(() => apps.inside(ends).catch(String), patience).toBe('old\nend');
  expect(Number.parseInt(await apps.inside('du -m "data/a map"'), 10)).toBeLessThan(3);
});
