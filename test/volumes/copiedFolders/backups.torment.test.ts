import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sized } from '../../fixtures/size.ts';
import { FolderSystem, filesOn, patience, replacedOn, shellApp } from './shellApp.ts';

vi.setConfig({ testTimeout: 600_000 });

/** The row stays in the log, since its program is killed. */
const fill = `cd data; head -c 3000000 /dev/urandom > large; echo saved > note; touch "$(printf '\\377')"
  sqlite3 app.db 'pragma journal_mode = wal; create table t (n); insert into t values (7)' '.shell kill -9 $PPID'; test -s app.db-wal`;
const read = "cat data/note; sqlite3 data/app.db 'select n from t'";

/** Deploys and fills a folder, and waits for its first backup. Returns the path of the repository. */
async function backUp(apps: FolderSystem): Promise<string> {
  await apps.deployFiles(shellApp);
  await apps.inside(fill);

  const path = join(apps.folder, 'repository');
  await apps.selfman(['policy', 'set', '-'], { input: `backup: { repository: ${path} }\n` });

  const verified = /folder shop\.web +20\S+ +20\S+/;
  await expect.poll(() => apps.selfman(['backups']).catch(String), patience).toMatch(verified);
  await apps.inside('echo later > data/note');

  return path;
}

const restore = (apps: FolderSystem, ...words: string[]) => apps.selfman(['restore', '--folder', 'shop.web', ...words]);
const restoreNewest = (apps: FolderSystem) => restore(apps, '--at', new Date().toISOString());

const layouts = [
  ['jail', 'volume'],
  ['user', 'copier'],
  ['jail', 'copier'],
  ['user', 'volume'],
] as const;

test.each(layouts.slice(0, sized({ small: 2, large: layouts.length })))(
  'a folder is restored in place, under another name and to a directory (%s, %s)',
  async (isolation, storage) => {
    const apps = await FolderSystem.of(3, isolation, storage);
    await backUp(apps);

    await restore(apps, '--to', join(apps.folder, 'out'));
    expect(String(execFileSync('sqlite3', [join(apps.folder, 'out/app.db'), 'select n from t']))).toBe('7\n');

    expect(await restore(apps, '--as', 'trial.web')).toContain('deploy trial');
    await apps.deployFiles(shellApp, 'trial');
    expect(await apps.inside(read, 'trial')).toBe('saved\n7');

    await expect(restore(apps, '--at', '2020-01-01T00:00Z')).rejects.toThrow('the backups of shop.web begin at');
    await expect(restore(apps, '--snapshot', 'abcdef012')).rejects.toThrow('no backup of a folder has the id');
    expect(await apps.inside(read)).toBe('later\n7');

    await restoreNewest(apps);
    await apps.untilServing();
    expect(await apps.inside(read)).toBe('saved\n7');
    await expect
      .poll(async () => readFileSync(join(replacedOn(await apps.holder())[0], 'note'), 'utf8'), patience)
      .toBe('later\n');
    expect((await apps.app()).instances).toMatchObject([{ restarts: 0 }]);

    await apps.move();
    expect(await apps.inside(read)).toBe('saved\n7');
  },
);

test('a restore from a damaged backup, or without room, changes nothing', async () => {
  const apps = await FolderSystem.of(1);
  const stores = join(apps.running[0].data, 'stores');
  mkdirSync(stores);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=400m', 'tmpfs', stores]);
  onTestFinished(() => void execFileSync('umount', ['--lazy', stores]));

  const packs = join(await backUp(apps), 'data');
  const paths = readdirSync(packs, { recursive: true }).map((name) => join(packs, name));
  const [pack] = paths.sort((a, b) => statSync(b).size - statSync(a).size);
  const whole = readFileSync(pack);

  for (const damaged of [Buffer.from(whole).fill(0, 9_000, 9_100), whole.subarray(0, 9_000), undefined]) {
    if (damaged === undefined) rmSync(pack);
    else writeFileSync(pack, damaged);
    await expect(restoreNewest(apps)).rejects.toThrow('Nothing was restored');
  }
  writeFileSync(pack, whole);

  execFileSync('fallocate', ['-l', '200M', join(stores, 'filler')]);
  await expect(restoreNewest(apps)).rejects.toThrow(/Nothing was restored: the disk needs \d+ MB more/);
  expect(await apps.inside(read)).toBe('later\n7');
});

test('a restore continues after kill -9 at each step, and the replaced files stay', async () => {
  const apps = await FolderSystem.of(1);
  const [peer] = apps.running;
  await backUp(apps);

  const has = (folder: string, prefix: string) => readdirSync(folder).some((name) => name.startsWith(prefix));
  const steps = [
    () => has(join(peer.data, 'stores'), '.restore-'),
    () => has(join(filesOn(peer), '../..'), 'verified-'),
    () => false,
  ];

  for (const [i, isReached] of steps.entries()) {
    await apps.inside(`echo ${i} > data/note`);
    const command = restoreNewest(apps).catch(String);
    await expect.poll(() => isReached() || replacedOn(peer).length > i, { ...patience, interval: 1 }).toBe(true);

    await apps.crash(peer, true);
    await apps.system.start(peer);
    await command;

    await expect.poll(async () => (await apps.data())?.restore.state, patience).toBe('done');
    await expect.poll(() => apps.inside(read).catch(String), patience).toBe('saved\n7');
    expect(readFileSync(join(replacedOn(peer).at(-1), 'note'), 'utf8')).toBe(`${i}\n`);
  }
});

test('the verification finds a damaged database, which then does not replace the folder', async () => {
  const apps = await FolderSystem.of(1);
  await backUp(apps);
  await apps.inside(`${read}; dd if=/dev/zero of=data/app.db bs=4096 seek=1 count=1 conv=notrunc`);

  await expect(apps.selfman(['backups', 'now'])).rejects.toThrow('the SQLite database "app.db" is damaged');
  await expect(restoreNewest(apps)).rejects.toThrow('Nothing was restored: the SQLite database');
  expect(await restore(apps, '--as', 'trial.web')).toContain('trial.web is restored');
});
