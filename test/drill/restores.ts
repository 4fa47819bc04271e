import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from './limits.ts';
import type { System } from './system.ts';

const copyApp =
  'services:\n  idle: { command: sleep infinity, instances: 1, depends_on: [db] }\n  db: { store: postgres }\n';

/** Backs everything up, and restores the database and the folder beside production. They must have all that it had. */
export async function restoreBeside({ hub }: System, machine: Machine): Promise<void> {
  const selfman = (words: string) => machine.selfman(words, commandMsMax);
  const [orders, notes, uploads] = await Promise.all(
    ['/orders', '/files/notes', '/files/uploads'].map((path) => hub.requestApp<string[]>(machine, path)),
  );
  await selfman('backups now');

  const files = join(machine.home, 'restored');
  await selfman('restore --folder shop.files --to restored');
  const program = `import sqlite3; [print(*row) for row in sqlite3.connect('restored/notes.db').execute('select name from notes')]`;
  expectAll('notes', notes!, (await machine.run(`/usr/bin/python3 -c "${program}"`)).split('\n'));
  expectAll('uploads', uploads!, readdirSync(join(files, 'uploads')));
  rmSync(files, { recursive: true });

  mkdirSync(join(machine.home, 'copy'), { recursive: true });
  writeFileSync(join(machine.home, 'copy/selfman.yaml'), copyApp);
  await selfman('deploy ./copy');
  await selfman('restore --database shop.db --as copy.db');
  expectAll('orders', orders!, (await selfman('run copy -- psql -Atc "select name from orders"')).split('\n'));

  await selfman('apps remove copy');
  await selfman('apps delete-data copy db');
}

function expectAll(what: string, expected: readonly string[], restored: readonly string[]): void {
  const found = new Set(restored);
  const missing = expected.filter((name) => !found.has(name));
  if (missing.length > 0)
    throw new Error(`The restored ${what} lack ${missing.length} of ${expected.length}, such as ${missing[0]}.`);
}
