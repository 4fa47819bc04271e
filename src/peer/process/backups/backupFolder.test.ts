import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { orThrow } from '../../../foundation/base/index.ts';
import { backupPartMs } from '../core/limits.ts';
import { BackupFolder } from './backupFolder.ts';

let path: string;
let folder: BackupFolder;

beforeEach(() => {
  path = mkdtempSync(join(tmpdir(), 'selfman-backups-'));
  folder = new BackupFolder(path);
});

afterEach(() => rmSync(path, { recursive: true }));

const dayMs = 86_400_000;
const order = 'selfman-order.txt';
const dayOf = (day: number): number => Date.parse('2026-11-30T11:00:00Z') + day * dayMs;
const timesInFolder = async () => orThrow(await folder.read(0)).backups.map(({ atMs }) => atMs);

async function add(atMs: number, sequence: number, runMs: number, keep: number): Promise<void> {
  writeFileSync(folder.pathAt(atMs), '');
  await folder.add({ atMs, sequence, runMs }, { keep, everyMs: dayMs });
}

function write(...names: readonly string[]): void {
  for (const name of names) writeFileSync(join(path, name), '');
}

test('the oldest backups are removed, and no file with another name', async () => {
  const others = [
    'monday.backup',
    'selfman-2026-02-31T11-00-00Z.backup',
    'selfman-2026-12-01T11-00-00Z.backup.gz',
    'selfman-2026-12-01T11:00:00Z.backup',
    'selfman-2026-12-01T25-00-00Z.backup',
    'selfman-2026-12-1T11-00-00Z.backup',
  ];
  write(...others, ...[1, 2, 3].map((day) => `selfman-2026-12-0${day}T11-00-00Z.backup`));
  mkdirSync(join(path, 'selfman-2025-01-01T11-00-00Z.backup'));
  await add(dayOf(4), dayOf(4), dayMs, 2);
  const left = ['selfman-2025-01-01T11-00-00Z.backup', ...others, order, 'selfman-2026-12-03T11-00-00Z.backup'];
  expect(readdirSync(path).sort()).toEqual([...left, 'selfman-2026-12-04T11-00-00Z.backup'].sort());
  expect(await timesInFolder()).toEqual([4, 3].map(dayOf));
});

test('the new backup is kept beside one that seems to be later, because a clock was wrong', async () => {
  write('selfman-2036-12-04T11-00-00Z.backup');
  await add(dayOf(4), dayOf(9_999), 0, 1);
  expect(await timesInFolder()).toEqual([dayOf(4)]);
});

test('backups with a wrong date keep their place, and replace no regular one (BACKUP-8)', async () => {
  for (const day of [1, 2, 3]) await add(dayOf(day), day, day * dayMs, 3);
  await add(dayOf(300), 4, 3.1 * dayMs, 3);
  await add(dayOf(-300), 5, 3.2 * dayMs, 3);
  expect(await timesInFolder()).toEqual([-300, 300, 3, 2, 1].map(dayOf));

  for (const day of [5, 6, 7]) await add(dayOf(day), day + 1, day * dayMs, 3);
  expect(await timesInFolder()).toEqual([7, 6, 5].map(dayOf));
});

test.each([-3_600, 3_600])(
  'an unfinished backup dated %i s off counts until it has not grown for long',
  async (off) => {
    const part = 'selfman-2026-12-04T11-00-00Z.backup.0123abcd.part';
    write(part, 'monday.backup.0123abcd.part');
    const touch = (seconds: number) => utimesSync(join(path, part), 0, Date.now() / 1000 + seconds);

    touch(off);
    expect(await folder.read(0)).toMatchObject({ value: { backups: [], isBusy: true } });
    touch(off + 1);
    expect(await folder.read(backupPartMs)).toMatchObject({ value: { isBusy: true } });

    expect(await folder.read(2 * backupPartMs)).toMatchObject({ value: { isBusy: false } });
    expect(readdirSync(path)).toEqual(['monday.backup.0123abcd.part']);
  },
);

test('a missing folder is not created: it may be a disk that is not mounted', async () => {
  const missing = await new BackupFolder(join(path, 'none')).read(0);
  expect(missing).toEqual({ ok: false, error: expect.stringMatching(/^There is no folder .*none on this peer\./) });
});
