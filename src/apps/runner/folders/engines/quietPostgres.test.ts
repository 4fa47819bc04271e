import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { quietPostgres } from './quietPostgres.ts';

function folderWith(...directories) {
  const files = mkdtempSync(join(tmpdir(), 'selfman-quiet-'));
  onTestFinished(() => rmSync(files, { recursive: true }));

  for (const directory of directories) {
    mkdirSync(join(files, directory, 'global'), { recursive: true });
    writeFileSync(join(files, directory, 'PG_VERSION'), '17');
  }
  return files;
}

test('each data directory keeps its settings, and gets those of a copy after them', async () => {
  const files = folderWith('a', 'b/data');
  writeFileSync(join(files, 'a/postgresql.auto.conf'), 'archive_mode = on');

  expect(await quietPostgres(files)).toMatchObject({ dataDirectories: 2 });

  const added = '\nmax_worker_processes = 0\narchive_mode = off\n';
  expect(readFileSync(join(files, 'a/postgresql.auto.conf'), 'utf8')).toBe(`archive_mode = on${added}`);
  expect(readFileSync(join(files, 'b/data/postgresql.auto.conf'), 'utf8')).toBe(added);
});

test.each(['standby.signal', 'pg_vectors'])('a data directory with %s keeps its workers', async (name) => {
  const files = folderWith('a');
  writeFileSync(join(files, 'a', name), '');

  await quietPostgres(files);

  const settings = readFileSync(join(files, 'a/postgresql.auto.conf'), 'utf8');
  expect(settings).not.toContain('max_worker_processes');
  expect(settings).toContain('max_logical_replication_workers = 0');
  expect(settings.includes("primary_conninfo = ''")).toBe(name === 'standby.signal');
});

test('a link leads to no file outside the folder', async () => {
  const outside = folderWith('data');
  const files = folderWith('own');
  symlinkSync(join(outside, 'data'), join(files, 'linked'));
  symlinkSync(join(outside, 'data/PG_VERSION'), join(files, 'own/postgresql.auto.conf'));

  await expect(quietPostgres(files)).rejects.toThrow('own/postgresql.auto.conf is no plain file');
  expect(readFileSync(join(outside, 'data/PG_VERSION'), 'utf8')).toBe('17');

  rmSync(join(files, 'own'), { recursive: true });
  expect(await quietPostgres(files)).toBeUndefined();
});
