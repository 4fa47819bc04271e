import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openDatabase } from './engine.ts';
import { rootPrefix } from './rowTree.ts';

test('freed memory of the process does not reach the disk', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-engine-'));
  try {
    const database = openDatabase(folder);
    const secret = 'a password that was never stored ';
    for (let batch = 0; batch < 5; batch++) {
      for (let i = 0; i < 20_000; i++) Buffer.from(secret.repeat(120));
      await database.transaction(() => {
        for (let i = 0; i < 500; i++) database.put(`${rootPrefix}${batch} ${i}`, Buffer.alloc(3000, 'v'));
      });
    }
    await database.close();
    expect(readFileSync(join(folder, 'data.mdb')).includes(secret)).toBe(false);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
