import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { singlySyncedEntriesMax } from './limits.ts';
import { publish, publishFile, publishFileSync } from './publishing.ts';

// Only a power loss shows what was synced: see test/servers.

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-disk-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  return folder;
}

test.each([publishFile, publishFileSync])('%o replaces a file, and leaves no draft', async (write) => {
  const folder = newFolder();
  const file = join(folder, 'note');

  await write(file, 'old and longer', 0o600);
  await write(file, 'new', 0o600);

  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual(['new', 0o600]);
  expect(readdirSync(folder)).toEqual(['note']);
});

test.each<[string, (draft: string) => unknown]>([
  ['a pipe', (draft) => execFileSync('mkfifo', [join(draft, 'pipe')])],
  ['a link to its parent', (draft) => symlinkSync('..', join(draft, 'loop'))],
  ['a link to nothing', (draft) => symlinkSync('missing', join(draft, 'link'))],
  ['a name that is not UTF-8', (draft) => writeFileSync(Buffer.from(`${draft}/\xff`, 'latin1'), '')],
  [
    'more entries than are synced singly',
    (draft) => {
      for (let i = 0; i <= singlySyncedEntriesMax; i++) writeFileSync(join(draft, String(i)), '');
    },
  ],
])('a tree with %s is published', async (_, add) => {
  const folder = newFolder();
  const draft = join(folder, 'draft');
  mkdirSync(join(draft, 'inner'), { recursive: true });
  writeFileSync(join(draft, 'inner/file'), 'text');
  add(draft);

  await publish(draft, join(folder, 'tree'));

  expect([readdirSync(folder), readFileSync(join(folder, 'tree/inner/file'), 'utf8')]).toEqual([['tree'], 'text']);
});

test('a missing draft leaves the target as it is', async () => {
  const folder = newFolder();
  writeFileSync(join(folder, 'target'), 'old');

  await expect(publish(join(folder, 'draft'), join(folder, 'target'))).rejects.toThrow();
  expect(readFileSync(join(folder, 'target'), 'utf8')).toBe('old');
});
