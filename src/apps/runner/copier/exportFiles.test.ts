import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CopiedFolder } from '../../../../test/fixtures/rigs/copiedFolder.ts';
import { exportFiles } from './exportFiles.ts';

test('an open database is exported as one file with the commits of its log', () => {
  const pair = new CopiedFolder();
  pair.open('pragma journal_mode = wal; create table t (n); insert into t values (7)');

  exportFiles(pair.source, 'a.db', pair.own, expect.unreachable);

  expect(readdirSync(pair.copy)).toEqual(['a.db']);
  expect(pair.query('select n from t')).toEqual({ n: 7 });
});
