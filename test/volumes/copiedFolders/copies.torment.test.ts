import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { processesOf } from '../../../bench/hosting/data/dataSystem.mjs';
import { sized } from '../../fixtures/size.ts';
import { commandOf, FolderSystem, filesOn, patience, replacedOn, shellApp } from './shellApp.ts';

vi.setConfig({ testTimeout: 400_000 });

/** The second write goes to a dirty page, after the copies have the first one. */
const mapped = `import mmap, time
with open('data/mapped', 'r+b') as file, mmap.mmap(file.fileno(), 0) as memory:
    memory[0:1] = b'1'; time.sleep(3); memory[0:1] = b'2'`;

/** Each row takes 4 KB. The small size exceeds one round, and a slow machine still compares it within the allowed lag. */
const rows = sized({ small: 5_000, large: 20_000 });

/** Commits without a pause, and without a timeout for locks. The sum of all rows stays zero. */
const writer = `import random, sqlite3, sys
database = sqlite3.connect(f'data/{sys.argv[1]}.db', timeout=0, isolation_level=None)
database.executescript(f'''pragma journal_mode = {sys.argv[1]}; create table t (n, text); create table commits as select 0 as n;
  with recursive s(i) as (select 1 union all select i + 1 from s where i < ${rows}) insert into t select 0, randomblob(3000) from s''')
while True:
    a, b = random.sample(range(1, ${rows + 1}), 2)
    database.executescript(f'begin; update t set n = n + 1 where rowid = {a}; update t set n = n - 1 where rowid = {b}; update commits set n = n + 1; commit')`;

function sendersOf(peer): number[] {
  return processesOf(peer).filter((pid) => /^[^\0]*node\0.*main\.js\0send\0/.test(commandOf(pid)));
}

test('a planned move keeps mapped writes, closed folders, modes, holes and long names', async () => {
  const apps = await FolderSystem.of(3);
  await apps.deployFiles({ ...shellApp, 'mapped.py': mapped });
  await apps.untilWhole();
  await apps.inside(`set -e; cd data; mkdir -m 755 open closed; echo x > closed/contract; chmod 600 closed
    echo y > open/fixed; chmod 444 open/fixed; chmod 555 open; truncate -s 100M sparse; echo 0 > mapped
    sqlite3 u.db 'create table t (n)'; mv u.db ${'u'.repeat(253)}; cd ..; /usr/bin/python3 mapped.py`);

  const run = apps.selfman(['run', 'shop', 'touch data/running; sleep 300']).catch(String);
  await expect.poll(() => apps.inside('ls data'), patience).toContain('running');

  const list = 'cd data; stat -c "%n %a %s" * open/*; stat -c %b sparse; cat mapped';
  const before = await apps.inside(list);
  await apps.move();

  expect(await run).toContain('because its folder is restored or moves');
  expect(await apps.inside(list)).toBe(before);
  expect(await apps.inside('chmod 700 data/closed; cat data/closed/contract')).toBe('x');
  await apps.untilWhole();
  expect(apps.running.flatMap(replacedOn)).toEqual([]);
});

test('without a jail an unreadable folder stays on the copies, and they count as late', async () => {
  const apps = await FolderSystem.of(3, 'user');
  await apps.deployFiles(shellApp);
  await apps.untilWhole();
  const isEverywhere = (path: string) => apps.running.every((peer) => existsSync(join(filesOn(peer), path)));

  await apps.inside('mkdir data/closed; echo x > data/closed/contract');
  await expect.poll(() => isEverywhere('closed/contract'), patience).toBe(true);
  await apps.inside('chmod 600 data/closed; echo y > data/later');

  await expect
    .poll(() => apps.data(), patience)
    .toMatchObject({ state: 'exposed', problem: expect.stringContaining('cannot be read') });
  expect(['closed/contract', 'later'].map(isEverywhere)).toEqual([true, true]);
});

test('a folder waits for its crashed peer, and then serves with all its writes (KEEP-3)', async () => {
  const apps = await FolderSystem.of(3);
  await apps.deployFiles(shellApp);
  const holder = await apps.holder();
  await apps.inside('echo last > data/note');
  await apps.crash(holder, true);

  const isElsewhere = async () => (await apps.app())?.instances.some(({ peer }) => peer !== holder.name);
  await expect.poll(() => isElsewhere().catch(String), patience).toBe(true);
  await pause(15_000);
  expect(await apps.data()).toMatchObject({ state: 'unavailable', primary: holder.name });

  await apps.system.start(holder);
  await expect.poll(() => apps.inside('cat data/note').catch(String), patience).toBe('last');
});

test('late copies hold back writing requests, and what an operator gives up is kept', async () => {
  const apps = await FolderSystem.of(3);
  await apps.deployFiles(shellApp);
  const holder = await apps.holder();
  for (const pid of sendersOf(holder)) process.kill(pid, 'SIGSTOP');

  await expect.poll(async () => (await apps.data()).copies.every(({ lag }) => lag > 2_000), patience).toBe(true);
  await apps.inside('echo new > data/upload');
  await apps.crash(holder, true);

  await expect.poll(async () => (await apps.data())?.problem, patience).toContain('which alone has the last writes');
  await apps.selfman(['apps', 'lead', 'shop', 'web', apps.running[0].name, '--lose-commits']);
  await expect.poll(() => apps.selfman(['why', 'shop']), patience).toMatch(/after 20\S+Z may be lost/);

  await apps.system.start(holder);
  await apps.untilWhole();
  expect(existsSync(join(filesOn(holder), 'upload'))).toBe(false);
  expect(readFileSync(join(replacedOn(holder)[0], 'upload'), 'utf8')).toBe('new\n');
});

test('large databases that never rest reach the copies whole, and a holder without room returns with an alert', async () => {
  const apps = await FolderSystem.of(3);
  await apps.deployFiles({ ...shellApp, 'writer.py': writer });
  const holder = await apps.holder();
  const modes = ['wal', 'delete'];

  await apps.inside(modes.map((mode) => `/usr/bin/python3 writer.py ${mode} >> data/errors 2>&1 &`).join('\n'));
  await apps.inside('sleep 20');
  const filledMs = performance.now();
  // How far the copies lag depends on the machine. They must hold the filled databases, and be fit to take over.
  const isProtected = async () => {
    const sinceFilledMs = performance.now() - filledMs;
    const { state, copies } = await apps.data();
    return state === 'ok' && copies.every(({ fileLag }) => fileLag < sinceFilledMs);
  };
  await expect.poll(isProtected, patience).toBe(true);
  await apps.crash(holder, true);
  await apps.giveUpHolder();
  await apps.untilServing();

  expect(readFileSync(join(filesOn(holder), 'errors'), 'utf8')).toBe('');
  for (const mode of modes) {
    const checks = 'pragma integrity_check; select sum(n) from t; select n > 100 from commits';
    expect(await apps.inside(`sqlite3 data/${mode}.db '${checks}'`)).toBe('ok\n0\n1');
  }
  expect(await apps.selfman(['why', 'shop'])).toMatch(/replaced the failed primary\. .* may be lost/);

  const replaced = join(holder.data, 'stores/replaced');
  mkdirSync(replaced);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', replaced]);
  onTestFinished(() => void execFileSync('umount', ['--lazy', replaced]));

  await apps.system.start(holder);
  await apps.untilWhole();
  await expect.poll(() => apps.selfman(['status']).catch(String), patience).toContain('had no room to preserve');
});
