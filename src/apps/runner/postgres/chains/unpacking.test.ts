import { mkdtempDisposableSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { create } from 'tar';
import { expect, test } from 'vitest';
import { unpackBackup } from './unpacking.ts';

test('PG-13: a link in the place of a base backup is not followed', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'selfman-unpacking-'));
  const other = join(folder.path, 'other.tar');
  await create({ file: other, cwd: import.meta.dirname }, ['unpacking.ts']);
  for (const name of ['base.tar', 'pg_wal.tar', 'backup_manifest']) symlinkSync(other, join(folder.path, name));

  await expect(unpackBackup(folder.path, folder.path, join(folder.path, 'data'))).rejects.toThrow(/base.tar.*ELOOP/);
});
