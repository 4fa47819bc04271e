import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { chooseFolderBackup, type Folder } from '../../src/apps/hosting/index.ts';
import { chainsIn } from '../../src/apps/runner/postgres/chains/backupChains.ts';
import { isChecked, type RepositoryState } from '../../src/management/backup/index.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { DataRunners, patience } from '../fixtures/rigs/dataRunners.ts';
import { moment, newFolder } from './databaseSystem.ts';

/* The clock of a machine with a database and a kept folder is wrong for a while. It needs Debian's faketime. */
const programs = newFolder();
const offsetFile = join(programs, 'share/offset');
const dayMs = 86_400_000;
const roles = { term: 1, primary: 'a', copies: ['a'], current: [] };
const folder: Folder = { kind: 'folder', name: 'shop.web', id: 'f1', isNew: true, openFor: '', ...roles };
let runners: DataRunners;
let offsetMs = 0;

vi.setConfig({ testTimeout: 900_000, hookTimeout: 600_000 });

function setClock(days: number): void {
  offsetMs = days * dayMs;
  writeFileSync(`${offsetFile}.new`, `${days < 0 ? '' : '+'}${days}d`);
  renameSync(`${offsetFile}.new`, offsetFile);
}

/** The programs of PostgreSQL, with a server that takes its clock from a file. */
function installPrograms(): void {
  const real = '/usr/lib/postgresql/15/bin';
  for (const name of ['bin', 'share']) mkdirSync(join(programs, name));
  for (const name of readdirSync(real).filter((one) => one !== 'postgres'))
    symlinkSync(join(real, name), join(programs, 'bin', name));

  const clock = `FAKETIME_TIMESTAMP_FILE=${offsetFile} FAKETIME_NO_CACHE=1 FAKETIME_DONT_FAKE_MONOTONIC=1`;
  const script = `#!/bin/sh\n${clock} LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) exec ${real}/postgres "$@"\n`;
  writeFileSync(join(programs, 'bin/postgres'), script, { mode: 0o755 });
  vi.stubEnv('SELFMAN_POSTGRES_PATH', join(programs, 'bin'));
}

beforeAll(async () => {
  installPrograms();
  setClock(0);
  const now = Date.now;
  vi.spyOn(Date, 'now').mockImplementation(() => now() + offsetMs);

  runners = new DataRunners(['a']);
  mkdirSync(join(runners.ownOf('a', folder), 'files'), { recursive: true });
  runners.folders = [folder];
  await runners.untilWhole();
  await runners.sql('create table notes (note text)');
});

afterAll(async () => {
  await runners.stop();
  rmSync(programs, { recursive: true });
});

async function write(note: string): Promise<void> {
  await runners.sql(`delete from notes; insert into notes values ('${note}')`);
  writeFileSync(join(runners.ownOf('a', folder), 'files/note'), note);
}

const read = () => runners.sql('select note from notes');

test.each([300, -300])('after a clock was off by %i days, the repository has the newest data', async (days) => {
  const access = { address: join(runners.folder, `restic${days}`), password: 'ab' };
  const repository = new Repository(access);
  await repository.prepare();

  const backUp = async (note: string): Promise<void> => {
    await write(note);

    const dueMs = Date.now();
    runners.places = { repository: { access, cache: join(runners.folder, 'cache'), system: 'one', dueMs } };
    const isDone = (state?: RepositoryState) => state?.round === dueMs && isChecked(state) && !state.check!.problem;
    await vi.waitUntil(() => isDone(runners.state()?.repository), patience);
    await vi.waitUntil(() => isDone(runners.report()?.folders['f1']?.repository), patience);
  };

  await backUp('old');
  setClock(days);
  await backUp('wrong');
  if (days > 0) setClock(0);
  await backUp('new');

  const chosen = chooseFolderBackup({ name: folder.name, owners: [folder.id] }, await repository.list());
  await repository.restore(chosen.value.id, join(runners.folder, `files${days}`));
  expect(readFileSync(join(runners.folder, `files${days}/files/note`), 'utf8')).toBe('new');

  expect(await runners.restore()).toMatchObject({ problem: '' });
  expect(await read()).toBe('new');

  runners.places = {};
  await pause(1_000);
  setClock(0);
});

test('a backup folder gets a base backup when the clock is corrected, and loses none', async () => {
  const backups = join(runners.folder, 'backups');
  mkdirSync(backups);
  runners.places = { backup: { folder: backups, everyMs: dayMs, keep: 2 } };

  const bases = async () => (await chainsIn(join(backups, 'shop.db'))).flatMap((chain) => chain.bases);
  const untilVerified = (count: number) =>
    vi.waitUntil(async () => {
      const all = await bases();
      return all.length === count && readdirSync(all[0]!.path).includes('verified');
    }, patience);

  await untilVerified(1);
  setClock(300);
  await write('wrong');
  await untilVerified(2);
  setClock(0);
  await untilVerified(3);

  await write('new');
  const at = await moment();
  await write('later');

  expect(await runners.restore(Date.parse(at))).toMatchObject({ problem: '' });
  expect(await read()).toBe('new');
});
