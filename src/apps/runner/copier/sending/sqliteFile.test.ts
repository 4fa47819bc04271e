import * as fs from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { CopiedFolder, rowOf } from '../../../../../test/fixtures/rigs/copiedFolder.ts';
import { Random } from '../../../../foundation/base/index.ts';

const seeds = Array.from({ length: Number(process.env.SEEDS ?? 1) }, (_, i) => i + 1);
const table = (rows: number) => `create table t (id integer primary key, n, text); create index i on t (n, id);
  with recursive s(i) as (select 1 union all select i + 1 from s where i < ${rows})
  insert into t select i, 0, randomblob(3000) from s`;
const summary = 'select sum(n) as total, sum(n * id) as weighted, sum(length(text)) as bytes from t';
/** The sum of all rows stays zero. */
const transfer = (from: number, to: number) =>
  `update t set n = n + (id = ${to}) - (id = ${from}) where id in (${from}, ${to})`;

const modes = [
  'pragma journal_mode = wal',
  'pragma page_size = 1024; pragma auto_vacuum = full; pragma journal_mode = wal; pragma journal_size_limit = 8192',
  'pragma locking_mode = exclusive; pragma journal_mode = wal',
  'pragma journal_mode = delete',
  'pragma locking_mode = exclusive; pragma journal_mode = persist',
];

test.each(modes.flatMap((mode) => seeds.map((seed) => [mode, seed] as const)))(
  'a database that changes while it is read is never broken in the copy (KEEP-5): %s (seed %i)',
  (mode, seed) => {
    const pair = new CopiedFolder();
    const random = new Random(seed);
    const database = pair.open(`${mode}; pragma wal_autocheckpoint = 12; pragma cache_size = 5; ${table(300)}`);
    const rare = [
      'update t set text = randomblob(2000 + id) where id % 7 = 0',
      'update t set text = zeroblob(9000) where id % 21 = 0',
      'pragma wal_checkpoint(truncate)',
      'pragma wal_checkpoint(restart)',
      'vacuum',
    ];
    const change = () =>
      database.exec(random.chance(0.05) ? random.pick(rare) : transfer(1 + random.below(300), 1 + random.below(300)));
    pair.sender.complete();

    for (let round = 0; round < 12; round++) {
      const chance = random.pick([0, 0.1, 0.6]);
      pair.onAccess = () => random.chance(chance) && [change(), change()];
      for (let i = random.below(5); i >= 0; i--) change();

      const { beganMs, coverage } = pair.sender.round();
      const isExact = chance === 0 && coverage.commitsMs === beganMs;
      expect(pair.query(summary)).toMatchObject(isExact ? rowOf(database, summary) : { total: 0 });
    }

    pair.onAccess = () => {};
    pair.sender.complete();
    expect(pair.query(summary)).toEqual(rowOf(database, summary));
  },
);

test('a database costs only its committed pages, also when its log starts again', () => {
  const pair = new CopiedFolder();
  const database = pair.open(
    `${table(500)}; pragma journal_mode = wal; pragma wal_autocheckpoint = 20; ${transfer(1, 2)}`,
  );
  pair.sender.complete();
  pair.sentBytes = 0;

  for (let i = 1; i <= 12; i++) {
    database.exec(transfer(20 * i, 20 * i + 240));
    pair.sender.round();
  }

  const committed = rowOf(database, summary);
  database.exec('begin; pragma cache_size = 1; insert into t values (0, 1, randomblob(900000))');
  pair.sender.round();

  expect(pair.sentBytes).toBeLessThan(600_000);
  expect(pair.query(summary)).toEqual(committed);
});

test('a database with a rollback journal costs only its changed pages', () => {
  const pair = new CopiedFolder();
  const database = pair.open(table(500));
  pair.sender.complete();
  pair.sentBytes = 0;

  // Each part of the file changes, and whole parts would be 2 MB.
  database.exec('update t set text = randomblob(3000) where id % 16 = 0');
  pair.sender.complete();

  const texts = 'select group_concat(hex(text)) as texts from t';
  expect(pair.sentBytes).toBeLessThan(200_000);
  expect(pair.query(texts)).toEqual(rowOf(database, texts));
});

test('a database with a rollback journal that never rests is copied while its writers are suspended', () => {
  const pair = new CopiedFolder();
  const database = pair.open(table(10));
  pair.onAccess = () => database.exec(transfer(1, 2));

  pair.sender.complete();
  expect(pair.suspensions).toBeGreaterThan(0);
  expect(pair.query(summary)).toMatchObject({ total: 0 });
});

/** Runs random calls in a folder, and returns the files and their sizes after each one. */
function runCalls(folder: string, seed: number, between: () => void): unknown[] {
  const random = new Random(seed);
  const open = (name: string) => {
    const opened = new DatabaseSync(join(folder, name));
    opened.exec('pragma synchronous = off; pragma journal_mode = wal; create table if not exists t (n)');
    return opened;
  };

  let database = open('a.db');
  const calls = [
    () => database.exec(`insert into t values (${random.below(100)})`),
    () => database.exec('vacuum'),
    () => database.exec('pragma wal_checkpoint(truncate)'),
    () => database.exec(`pragma journal_mode = ${random.pick(['wal', 'delete', 'truncate'])}`),
    () => {
      const next = open('next.db');
      next.exec('insert into t values (1)');
      between();
      next.close();
      database.close();
      fs.renameSync(join(folder, 'next.db'), join(folder, 'a.db'));
      database = open('a.db');
    },
  ];

  const results = Array.from({ length: 12 }, () => {
    between();
    random.pick(calls)();

    return fs.readdirSync(folder).map((name) => [name, fs.statSync(join(folder, name)).size]);
  });
  database.close();

  return results;
}

test.each(seeds.flatMap((seed) => [2 * seed - 1, 2 * seed]))(
  'SQLite behaves as in a plain folder (KEEP-6, seed %i)',
  (seed) => {
    const pair = new CopiedFolder();
    const plain = fs.mkdtempSync(join(pair.folder, 'plain-'));
    expect(runCalls(pair.source, seed, () => pair.sender.round())).toEqual(runCalls(plain, seed, () => {}));

    pair.sender.complete();
    expect(fs.readdirSync(pair.copy)).toEqual(fs.readdirSync(plain));
    expect(pair.query('select total(n) from t')).toEqual(pair.query('select total(n) from t', plain));
  },
);
