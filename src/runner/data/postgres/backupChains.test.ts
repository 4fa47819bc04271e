import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { baseBackupsIn, baseNameAt, firstSegmentName, removeOldBackups } from './backupChains.ts';

const segment = (number: number) => String(number).padStart(24, '0');

function folderWith(chains: Record<string, number[]>): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-chains-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [chain, times] of Object.entries(chains))
    for (const atMs of times) {
      for (const name of ['wal', baseNameAt(atMs)]) mkdirSync(join(folder, chain, name), { recursive: true });
      writeFileSync(join(folder, chain, baseNameAt(atMs), firstSegmentName), segment(atMs));
      writeFileSync(join(folder, chain, 'wal', segment(atMs)), '');
    }
  return folder;
}

test('old base backups go with the log that only they need', async () => {
  const folder = folderWith({ a: [1, 2], b: [3, 4, 5] });
  await removeOldBackups(folder, 2, 4);
  expect(readdirSync(folder)).toEqual(['b']);
  expect((await baseBackupsIn(folder)).map(({ atMs }) => atMs)).toEqual([5, 4]);
  expect(readdirSync(join(folder, 'b/wal'))).toEqual([segment(4), segment(5)]);
});

test('the base backups of failovers do not shorten the time that can be restored', async () => {
  const folder = folderWith({ a: [1, 10], b: [97], c: [98], d: [99] });
  await removeOldBackups(folder, 2, 50);
  expect((await baseBackupsIn(folder)).map(({ atMs }) => atMs)).toEqual([99, 98, 97, 10]);
});
