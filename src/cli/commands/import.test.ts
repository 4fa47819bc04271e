import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { importLines } from './import.ts';
import { restore } from './restore.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-import-'));
afterAll(() => rmSync(folder, { recursive: true }));

function fileWith(content: string | Buffer, name = 'some file'): string {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
}

const linesOf = (rows: readonly object[]): string => rows.map((row) => JSON.stringify(row)).join('\n');

test('a list with reordered lines is rejected before anything is written', async () => {
  const file = fileWith(
    linesOf([
      { key: 'a', list: ['1', '2'] },
      { key: 'b', list: ['1'] },
      { key: 'a', list: ['3'], at: 2 },
      { key: 'b', list: ['3'], at: 2 },
      { key: 'c', list: ['2'], at: 1 },
    ]),
  );
  const refused = expect(importLines(file, { data: folder })).rejects;
  await refused.toThrow(/2 invalid rows.*\nline 4: .* after 2 elements.*\nline 5: /);
});

test('a key with two types is rejected before anything is written', async () => {
  const file = fileWith(
    linesOf([
      { key: 'd', value: '1' },
      { key: 'e', list: [1] },
      { key: 'd', set: ['2'] },
    ]),
  );
  const refused = expect(importLines(file, { data: folder })).rejects;
  await refused.toThrow(/1 invalid row\..*\nline 3: "d" is a set here and a value in an earlier row/);
});

const exported = '{"key":"a","value":"b"}\n';
const backup = 'selfman backup 2\n and more';

test.each<[string, string | Buffer, RegExp]>([
  ['an empty file', '', /is empty\. Nothing was imported\.$/],
  ['a file of empty lines', '\r\n \n', /is empty/],
  ['an empty list', '[]', /is empty/],
  ['a backup', backup, /is a backup\..* Run: selfman restore '.*some file'$/],
  [
    'a compressed file',
    gzipSync(exported),
    /compressed with gzip\..* Run: gunzip < '.*some file' \| selfman import -$/,
  ],
  ['CSV', 'key,value\nfruit,apple\n', /is CSV.* selfman import '.*' --key key$/],
  ['CSV with semicolons', '"key";"value"\n"a";"b"\n', /is CSV.* --key key$/],
  ['a snapshot of Redis', 'REDIS0011', /is a snapshot of Redis/],
])('an import rejects %s and says what to do', async (_, content, words) => {
  await expect(importLines(fileWith(content), { data: folder })).rejects.toThrow(words);
});

test.each<[string, string | Buffer, RegExp]>([
  ['an export', exported, /is an export, not a backup\..* Run: selfman import '.*some file'$/],
  ['other JSON', '{"fruit":"apple"}', /is JSON, not a backup\..* Run: selfman import /],
  ['a recovery file', '{\n  "format": "selfman recovery 1"}', /is a recovery file\..* selfman backups restore /],
  ['a compressed backup', gzipSync(backup), /with gzip\..* Run: gunzip < '.*some file' \| selfman restore -$/],
])('a restore rejects %s and names the right command', async (_, content, words) => {
  await expect(restore(fileWith(content), { data: folder })).rejects.toThrow(words);
});

test('an endless stream is refused by its first bytes', async () => {
  await expect(restore('/dev/zero', { data: folder })).rejects.toThrow(
    '/dev/zero is not a backup. Nothing was written.',
  );
});

test('a CSV file with a key in two rows is rejected before anything is written', async () => {
  const refused = expect(importLines(fileWith('id,name\n1,a\n2,b\n1,c\n'), { data: folder, key: 'id' })).rejects;
  await refused.toThrow(/1 invalid row\..*\nline 4: an earlier row has the key "1" too/);
});

test('a prefix for the keys of a Redis server is refused, not ignored', async () => {
  const refused = expect(importLines('redis://', { data: folder, key: 'id', prefix: 'old:' })).rejects;
  await refused.toThrow('Keys of Redis keep their names.');
});
