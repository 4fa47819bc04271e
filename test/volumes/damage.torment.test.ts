import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { imageIn } from '../fixtures/testBed/volumeFiles.ts';
import { childOf, FolderSystem, patience, shellApp } from './copiedFolders/shellApp.ts';

vi.setConfig({ testTimeout: 900_000 });

const ask = (image, request) => String(execFileSync('debugfs', ['-c', '-R', request, image], { stdio: 'pipe' }));
const filesIn = (image) => ask(image, 'ls -p /own/files').match(/\/500000\//g)?.length ?? 0;
const statusOf = (apps) => apps.selfman(['status']).catch(String);

function zero(image, block) {
  const place = [`of=${image}`, 'bs=4096', 'count=1', `seek=${Number(block)}`];
  execFileSync('dd', ['if=/dev/zero', ...place, 'conv=notrunc', 'oflag=direct', 'status=none']);
}

const damages = {
  inodes: (image) => zero(image, /at block (\d+)/.exec(ask(image, 'imap /own/files/f10'))[1]),
  directory: (image) => zero(image, ask(image, 'bmap /own/files 0')),
  content: (image) => zero(image, ask(image, 'bmap /own/files/f7 3')),
  truncation: (image) => truncateSync(image),
  deletion: (image) => rmSync(image),
};

/** Zeroes the first block that a replay reads. ext4 takes that for the end of the journal. */
function cutJournal(image) {
  const header = String(execFileSync('dumpe2fs', ['-h', image], { stdio: 'pipe' }));
  const start = Number(/Journal start: +(\d+)/.exec(header)[1]);
  expect(start).toBeGreaterThan(0);

  zero(image, ask(image, `bmap <8> ${start}`));
}

function isDirty(image, block) {
  const region = Math.floor(Number(block) / 1024);

  return readFileSync(join(dirname(image), 'stamps')).readBigInt64LE(512 + 8 * region) === -1n;
}

/** Returns a system with 20 synced files, and a function that waits until they are read, and are on all copies. */
async function withFiles(peers) {
  const apps = await FolderSystem.of(peers, 'jail', 'volume');
  await apps.deployFiles(shellApp);
  await apps.inside('for i in $(seq 20); do head -c 500000 /dev/urandom > data/f$i; done; sync -f data/');

  const read = () => apps.inside('sha256sum data/f*').catch(String);
  const sums = await read();
  const expectFiles = async () => {
    await expect.poll(read, patience).toBe(sums);
    await expect
      .poll(() => apps.running.map(({ data }) => filesIn(imageIn(data))), patience)
      .toEqual(apps.running.map(() => 20));
  };

  await expectFiles();
  return { apps, expectFiles };
}

/** Stops all peers, and damages some images so that no checksum shows it. `choose` gets the peers, the primary first. */
async function damageAtRest(apps, damage, choose) {
  const { primary } = await apps.data();
  const peers = apps.running.toSorted((a, b) => (b.name === primary) - (a.name === primary));
  await Promise.all(peers.map((peer) => apps.crash(peer, true)));

  for (const image of choose(peers).map(({ data }) => imageIn(data))) {
    damage(image);
    rmSync(join(dirname(image), 'checksums'));
  }

  await Promise.all(peers.map((peer) => apps.system.start(peer)));
}

/** A new mount empties the journal, which would otherwise bring damaged metadata back. */
async function remount(apps) {
  const peers = apps.running;
  await Promise.all(peers.map((peer) => peer.stop()));
  await Promise.all(peers.map((peer) => apps.system.start(peer)));

  await apps.untilServing();
  if (peers.length > 1) await apps.untilWhole();
}

test.each(['move', 'crash'])('all files survive a %s while the named standby is damaged', async (event) => {
  const { apps, expectFiles } = await withFiles(3);
  await apps.move();

  for (const damage of Object.values(damages)) {
    const { primary, standby } = await apps.untilWhole();
    const image = imageIn(apps.peer(standby).data);
    damage(image);
    if (event === 'move') await expect.poll(() => existsSync(image), patience).toBe(true);

    if (event === 'move') await apps.selfman(['apps', 'promote', 'shop.web', standby]);
    else {
      const crashed = apps.peer(primary);
      await apps.crash(crashed, true);
      // A truncated standby cannot take over, and the third copy may lack synced writes.
      if (damage !== damages.truncation) await expectFiles();
      await apps.system.start(crashed);
    }

    await expectFiles();
    await expect.poll(async () => (await apps.data())?.problem, patience).toBe('');
  }
});

test('a primary that is truncated, deleted, or damaged without checksums hands over, and is made anew', async () => {
  const { apps, expectFiles } = await withFiles(3);

  for (const damage of [damages.truncation, damages.deletion]) {
    damage(imageIn((await apps.holder()).data));
    await expectFiles();
  }

  // In a dirty region the other copies would undo the damage before the trial.
  const image = imageIn((await apps.holder()).data);
  await expect.poll(() => isDirty(image, ask(image, 'bmap /own/files 0')), patience).toBe(false);
  await damageAtRest(apps, damages.directory, ([primary]) => [primary]);
  await expectFiles();

  expect(await apps.selfman(['why', 'shop'])).toMatch(/the file system on \w+ is damaged/);
  await expect.poll(async () => (await apps.data())?.problem, patience).toBe('');
});

test.each(['the primary', 'all copies'])(
  'synced files survive a damaged journal and a restart of %s (VOL-18)',
  async (who) => {
    const { apps, expectFiles } = await withFiles(3);
    const holder = await apps.holder();
    await apps.inside('echo synced > data/last; sync data/last data/');

    if (who === 'all copies') await damageAtRest(apps, cutJournal, ([primary]) => [primary]);
    else {
      const image = imageIn(holder.data);
      const pid = childOf(holder, 'blocks');
      process.kill(pid, 'SIGSTOP');
      cutJournal(image);
      process.kill(pid, 'SIGKILL');
    }

    const log = () => apps.selfman(['logs', 'shop.web']).catch(String);
    await expect.poll(log, patience).toContain(`the copy on ${holder.name} took`);
    await expectFiles();
    expect(await apps.inside('cat data/last')).toBe('synced');
  },
);

test('a sector that no copy has gives an I/O error, also after a restart, until it is overwritten (VOL-23)', async () => {
  const { apps } = await withFiles(1);
  const [peer] = apps.running;
  const read = (name) => apps.inside(`cat data/${name} | wc -c`).catch(String);
  const restart = async () => {
    await peer.stop();
    await apps.system.start(peer);
    await apps.untilServing();
  };

  // Only a region at rest keeps its checksums in a restart.
  const image = imageIn(peer.data);
  const block = await vi.waitUntil(() => Number(ask(image, 'bmap /own/files/f7 3')), patience);
  await expect.poll(() => isDirty(image, block), patience).toBe(false);
  zero(image, block);

  for (let restarts = 0; restarts < 2; restarts++) {
    await restart();
    expect(await read('f7')).toContain('Input/output error');
    expect([await read('f6'), await read('f8')]).toEqual(['500000', '500000']);
  }
  await expect.poll(() => statusOf(apps), patience).toContain('no copy had their content');

  await apps.inside('dd if=/dev/zero of=data/f7 bs=4096 seek=3 count=1 conv=notrunc,fsync');
  await restart();
  expect(await read('f7')).toBe('500000');
});

test('a repair by e2fsck keeps the image, and raises a condition (VOL-15)', async () => {
  const { apps } = await withFiles(1);
  const damage = (image) => {
    execFileSync('debugfs', ['-w', '-R', 'clri /own/files/f20', image], { stdio: 'pipe' });
    execFileSync('debugfs', ['-w', '-R', 'ssv state 3', image], { stdio: 'pipe' });
  };

  const [peer] = apps.running;
  await peer.stop();
  damage(imageIn(peer.data));
  rmSync(join(dirname(imageIn(peer.data)), 'checksums'));
  await apps.system.start(peer);

  await expect.poll(() => apps.inside('ls data/ | wc -l').catch(String), patience).toBe('19');
  await expect.poll(() => statusOf(apps), patience).toMatch(/may have lost data: .*e2fsck has changed .*f20/);

  const [, place] = /\(see (.*)\)/.exec((await apps.data()).incident);
  expect(ask(join(place, 'image'), 'ls -p /own/files')).toContain('/f20/');
  expect(existsSync(join(place, 'undo'))).toBe(true);

  rmSync(place, { recursive: true });
  await expect.poll(() => statusOf(apps), patience).not.toContain('may have lost data');
});

test('if no copy mounts, all are kept, the status has the finding, and a restore works', async () => {
  const { apps, expectFiles } = await withFiles(3);
  await apps.selfman(['policy', 'set', '-'], { input: `backup: { repository: ${apps.folder}/repository }\n` });
  await apps.selfman(['backups', 'now']);
  await remount(apps);

  await damageAtRest(
    apps,
    (image) => zero(image, 0),
    (all) => all,
  );
  await expect.poll(() => apps.selfman(['why', 'shop']).catch(String), patience).toContain('is damaged');
  await expect.poll(() => statusOf(apps), patience).toMatch(/is damaged \(.*Bad magic number.*backups restore/);

  await apps.selfman(['backups', 'restore', '--folder', 'shop.web', '--at', '0s']);
  await expectFiles();
});
