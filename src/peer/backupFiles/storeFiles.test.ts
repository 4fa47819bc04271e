import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkStoreFiles } from './storeFiles.ts';

function folderWith(keys: number, rows: readonly object[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-store-files-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  writeFileSync(join(folder, 'counts.json'), JSON.stringify([keys]));
  writeFileSync(join(folder, 'keys-1.jsonl'), rows.map((row) => `${JSON.stringify(row)}\n`).join(''));
  return folder;
}

test.for([
  [{ set: ['a'] }, { set: ['b'] }],
  [{ hash: [['a', '1']] }, { hash: [['b', '2']] }],
  [{ sortedSet: [['a', '1']] }, { sortedSet: [['b', '2']] }],
  [{ list: ['a'] }, { list: ['b'], at: 1 }],
])('a collection that begins with %j counts once, however many lines it has', async (parts) => {
  const rows = [...parts.map((part) => ({ key: 'k', ...part })), { db: 1, key: 'k', value: 'other' }];

  await expect(checkStoreFiles(folderWith(2, rows))).resolves.toBeUndefined();
  await expect(checkStoreFiles(folderWith(3, rows))).rejects.toThrow('has 2 of 3 keys');
});
