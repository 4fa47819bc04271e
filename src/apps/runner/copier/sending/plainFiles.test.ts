import { mkdirSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { CopiedFolder } from '../../../../../test/fixtures/rigs/copiedFolder.ts';
import { FileTree } from '../fileTree.ts';
import { fileClockMs, writeBackMs } from '../limits.ts';
import { PlainFiles } from './plainFiles.ts';

test('an old file with the known size and time is compared after its folder was renamed', async () => {
  const { source } = new CopiedFolder();
  const tree = new FileTree(source);
  const path = join(source, 'next/price');
  mkdirSync(join(source, 'next'));
  writeFileSync(path, '99');
  utimesSync(path, 1.5, 1.5);

  const known = new Map([['current/price', { entry: tree.find('next/price').entry }]]);
  const files = new PlainFiles(tree, { known, changedMs: statSync(path).ctimeMs + 2 * writeBackMs + 1 });
  await pause(fileClockMs);
  renameSync(join(source, 'next'), join(source, 'current'));

  expect(files.mustCompare('current/price', tree.find('current/price'), 0)).toBe(true);
});
