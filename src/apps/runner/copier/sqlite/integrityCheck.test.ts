import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CopiedFolder } from '../../../../../test/fixtures/rigs/copiedFolder.ts';
import { FileTree } from '../fileTree.ts';
import { checkDatabases } from './integrityCheck.ts';

const fill = `create table t (text); insert into t
  with recursive n(i) as (select 1 union select i + 1 from n limit 2000) select hex(zeroblob(50)) || i from n;
  create index i on t (text collate nocase)`;

const replaced = (bytes, from, to) => Buffer.from(bytes.toString('latin1').replace(from, to), 'latin1');
const withOwnCollation = (bytes) => replaced(bytes, 'nocase', 'custom');
const cut = (bytes) => bytes.subarray(0, 100_000);

function check(name, change): void {
  const pair = new CopiedFolder();
  pair.open(fill);
  writeFileSync(join(pair.source, name), change(readFileSync(join(pair.source, 'a.db'))));
  checkDatabases(new FileTree(pair.source));
}

test.each([
  ['a missing end', cut],
  ['a damaged schema', (bytes) => replaced(bytes, 'CREATE TABLE', 'CREATE TAXLE')],
  ['a damaged header', (bytes) => bytes.fill(0, 21, 22)],
  ['empty pages, and a collation of its application', (bytes) => withOwnCollation(bytes).fill(0, 40_960, 81_920)],
])('a database with %s fails', (_, change) => {
  expect(() => check('b.db', change)).toThrow('"b.db" is damaged');
});

test('a collation of the application and an unfinished upload are no damage', () => {
  expect(() => check('b.db', withOwnCollation)).not.toThrow();
  expect(() => check('upload.part', cut)).not.toThrow();
});
