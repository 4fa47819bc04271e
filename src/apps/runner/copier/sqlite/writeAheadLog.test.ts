import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CopiedFolder } from '../../../../../test/fixtures/rigs/copiedFolder.ts';
import { Random } from '../../../../foundation/base/index.ts';
import { FileTree } from '../fileTree.ts';
import { commitsAfter, logStartOf } from './writeAheadLog.ts';

test('a log that is cut or altered anywhere has exactly the commits before that place', () => {
  const pair = new CopiedFolder();
  pair.open(
    `pragma page_size = 512; pragma journal_mode = wal; create table t (n); ${'insert into t values (zeroblob(700));'.repeat(4)}`,
  );

  const endsIn = (name: string) =>
    new FileTree(pair.source).read(name, (descriptor) => {
      const start = logStartOf(descriptor);
      return start === undefined ? [] : Array.from(commitsAfter(descriptor, start), ({ end }) => end.offset);
    });
  const ends = endsIn('a.db-wal');
  expect(ends).toHaveLength(5);

  const random = new Random(1);
  for (let i = 0; i < 200; i++) {
    const log = readFileSync(join(pair.source, 'a.db-wal'));
    const at = random.below(random.pick([60, log.length]));
    log[at] ^= 1 + random.below(255);
    writeFileSync(join(pair.source, `damaged${i}`), random.chance(0.5) ? log : log.subarray(0, at));

    expect(endsIn(`damaged${i}`)).toEqual(ends.filter((end) => end <= at));
  }
});
