import { execSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { FileTree } from './fileTree.ts';
import { importFiles } from './importFiles.ts';

test('an import keeps links, and removes the drafts of a killed one, but not those of a running one', async () => {
  const target = mkdtempSync(join(tmpdir(), 'selfman-import-files-'));
  onTestFinished(() => rmSync(target, { recursive: true }));
  const killed = `.import-${randomUUID()}`;
  const running = `.import-${randomUUID()}`;
  for (const name of [killed, running]) mkdirSync(join(target, name));
  utimesSync(join(target, killed), 0, 0);

  const unpack = async (folder) => {
    execSync('mkdir a; echo text > a/note; ln -s a/note soft; ln a/note hard; chmod 555 a', { cwd: folder });
    return [{ path: '../outside', name: 'user.note', value: '' }];
  };
  await importFiles({
    unpack,
    target: new FileTree(target),
    into: 'files',
    mayReplaceDatabases: true,
    onLoss: expect.unreachable,
  });

  expect(readdirSync(target).sort()).toEqual([running, 'files']);
  expect(readFileSync(join(target, 'files/soft'), 'utf8')).toBe('text\n');
  expect(statSync(join(target, 'files/hard')).nlink).toBe(2);
});
