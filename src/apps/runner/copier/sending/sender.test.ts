import * as fs from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { CopiedFolder, contentsOf } from '../../../../../test/fixtures/rigs/copiedFolder.ts';
import { attempt, Random } from '../../../../foundation/base/index.ts';
import { UnreadableError } from '../fileTree.ts';
import { inlineBytesMax, partBytes } from '../limits.ts';
import { PreservedFiles } from '../receiving/preservedFiles.ts';

const seeds = Array.from({ length: Number(process.env.SEEDS ?? 3) }, (_, i) => i + 1);

test.each(seeds)('the copy follows random changes of files, folders and links (seed %i)', (seed) => {
  const pair = new CopiedFolder();
  const random = new Random(seed);
  const pathOf = () => Buffer.from(join(pair.source, random.pick(['a', 'b', 'a/b', 'a/b/c', 'b/\xff'])), 'latin1');
  const size = () => random.pick([0, 9, partBytes, 2 * partBytes + 1, 3 * inlineBytesMax]);
  const bytes = () => Buffer.alloc(size(), random.below(3));
  const changes = [
    () => fs.writeFileSync(pathOf(), bytes(), { mode: random.pick([0o600, 0o755, 0o444]) }),
    () => fs.appendFileSync(pathOf(), bytes()),
    () => fs.truncateSync(pathOf(), size()),
    () => fs.mkdirSync(pathOf(), random.pick([0o700, 0o755])),
    () => fs.renameSync(pathOf(), pathOf()),
    () => fs.symlinkSync('nowhere/else', pathOf()),
    () => fs.rmSync(pathOf(), { recursive: true }),
  ];

  for (let round = 0; round < 15; round++) {
    pair.onAccess = () => random.chance(0.1) && attempt(random.pick(changes));
    for (let i = 0; i < 6; i++) {
      attempt(random.pick(changes));
      if (random.chance(0.4)) pair.sender.round();
    }

    pair.onAccess = () => {};
    if (random.chance(0.2)) pair.connect();
    pair.sender.complete();
    expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));
  }
});

test('files that are only named like the companions of a database are copied', () => {
  const pair = new CopiedFolder();
  fs.mkdirSync(join(pair.source, 'trip-journal'));
  for (const name of ['berlin', 'berlin-wal', 'berlin-shm', 'trip', 'trip-journal/day'])
    fs.writeFileSync(join(pair.source, name), name);

  pair.sender.complete();
  expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));
});

test('a database whose name is too long for a log is copied, and a sparse file stays sparse', () => {
  const pair = new CopiedFolder();
  pair.open('create table t (n)');
  fs.copyFileSync(join(pair.source, 'a.db'), join(pair.source, 'u'.repeat(253)));
  fs.writeFileSync(join(pair.source, 'sparse'), '');
  fs.truncateSync(join(pair.source, 'sparse'), 100 * partBytes);

  pair.sender.complete();
  expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));
  expect(fs.statSync(join(pair.copy, 'sparse')).blocks).toBeLessThan(partBytes / 512);
});

test('an unreadable file is not deleted, and stops no other file (KEEP-7)', () => {
  const pair = new CopiedFolder();
  fs.mkdirSync(join(pair.source, 'closed'));
  fs.writeFileSync(join(pair.source, 'closed/contract'), 'x');
  pair.sender.complete();

  // Root could read it whatever its mode.
  pair.onAccess = (path) => {
    if (path.startsWith('closed')) throw new UnreadableError(path, 'EACCES');
  };
  fs.writeFileSync(join(pair.source, 'later'), 'y');

  expect(() => pair.sender.complete()).toThrow('"closed" cannot be read');
  expect(pair.sender.round().isComplete).toBe(false);
  expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));

  pair.onAccess = () => {};
  pair.sender.round();
  expect(pair.sender.round()).toMatchObject({ isComplete: true, problem: undefined });
});

test('only the parts that changed are sent, also over a new connection', () => {
  const pair = new CopiedFolder();
  const bytes = Buffer.alloc(10 * partBytes, 1);

  for (const isNew of [false, false, true]) {
    bytes[5 * partBytes]++;
    fs.writeFileSync(join(pair.source, 'large'), bytes);
    if (isNew) pair.connect();
    pair.sender.complete();
  }

  expect(pair.sentBytes).toBe(12 * partBytes);
});

test('commits and small files pass a large file, whose old name stays until it has arrived', () => {
  const pair = new CopiedFolder();
  const database = pair.open('pragma journal_mode = wal; create table t (n)');
  fs.writeFileSync(join(pair.source, 'video.part'), Buffer.alloc(8 * inlineBytesMax, 1));
  pair.sender.complete();
  pair.connect();
  pair.sender.complete();

  fs.renameSync(join(pair.source, 'video.part'), join(pair.source, 'video'));
  pair.sender.round();
  database.exec('insert into t values (1)');
  fs.writeFileSync(join(pair.source, 'small'), 'x');
  const { coverage } = pair.sender.round();

  expect(fs.readdirSync(pair.copy)).toEqual(['a.db', 'a.db-wal', 'small', 'video.part']);
  expect(pair.query('select n from t')).toEqual({ n: 1 });
  expect(coverage.filesMs).toBeLessThan(coverage.commitsMs);
});

test('an update that breaks off changes nothing, and one that arrived is finished after a crash (KEEP-4)', () => {
  const pair = new CopiedFolder();
  const write = (text) => ['a', 'b'].map((name) => fs.writeFileSync(join(pair.source, name), text));
  write('old');
  pair.sender.complete();
  const before = contentsOf(pair.copy);

  write('newer');
  pair.onSend = ({ kind }) => expect(kind).not.toBe('commit');
  expect(() => pair.sender.round()).toThrow();
  pair.onSend = () => {};
  pair.connect();
  expect(contentsOf(pair.copy)).toEqual(before);

  // A folder in the place of the version stops an update after a staged file was renamed.
  const version = join(pair.own, 'version');
  fs.writeFileSync(join(pair.source, 'large'), Buffer.alloc(2 * inlineBytesMax, 1));
  pair.onSend = ({ kind }) => kind === 'merge' && [fs.rmSync(version), fs.mkdirSync(version)];
  expect(() => pair.sender.complete()).toThrow(/EISDIR/);

  fs.rmdirSync(version);
  pair.connect();
  expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));
});

test('a former primary preserves the files that it loses, until it has caught up (KEEP-8)', () => {
  const pair = new CopiedFolder();
  pair.open('pragma journal_mode = wal; create table t (n)');
  for (const name of ['same', 'changed']) fs.writeFileSync(join(pair.source, name), 'old');
  pair.sender.complete();

  const former = new DatabaseSync(join(pair.copy, 'a.db'));
  former.exec('insert into t values (7)');
  former.close();
  for (const name of ['added', 'changed']) fs.writeFileSync(join(pair.copy, name), 'newer');

  const aside = join(pair.folder, 'aside');
  fs.mkdirSync(aside);
  pair.connect(new PreservedFiles(aside, () => expect.unreachable()));
  pair.sender.complete();
  fs.writeFileSync(join(pair.source, 'same'), 'later');
  pair.sender.complete();

  expect(fs.readdirSync(join(aside, 'files'))).toEqual(['a.db', 'added', 'changed']);
  expect(fs.readFileSync(join(aside, 'files/changed'), 'utf8')).toBe('newer');
  expect(pair.query('select n from t', join(aside, 'files'))).toEqual({ n: 7 });
  expect(pair.query('select count(*) as rows from t')).toEqual({ rows: 0 });
});

test('the hard links of a former primary become separate files', () => {
  const pair = new CopiedFolder();
  fs.mkdirSync(pair.copy);
  fs.writeFileSync(join(pair.copy, 'a'), 'old');
  fs.linkSync(join(pair.copy, 'a'), join(pair.copy, 'b'));
  for (const name of ['a', 'b']) fs.writeFileSync(join(pair.source, name), name);

  pair.connect();
  pair.sender.complete();
  expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));
});

test('a backup has files and commits of one moment, and suspends only writers of files (KEEP-11)', () => {
  const pair = new CopiedFolder();
  const database = pair.open('pragma journal_mode = wal; create table t (n); insert into t values (0)');
  const commit = () => database.exec('update t set n = n + 1');
  pair.sender.complete();

  pair.onAccess = commit;
  expect([pair.sender.align(), pair.suspensions]).toEqual([true, 0]);

  database.exec('update t set n = 0');
  let count = 0;
  pair.onAccess = () => {
    commit();
    count++;
    for (const name of ['x', 'y']) fs.writeFileSync(join(pair.source, name), String(count));
  };
  const copied = () => ['x', 'y'].map((name) => Number(fs.readFileSync(join(pair.copy, name), 'utf8')));
  pair.sender.complete();
  expect(new Set(copied()).size).toBe(2);

  expect(pair.sender.align()).toBe(true);
  expect([...copied(), pair.query('select n from t').n]).toEqual([count, count, count]);
});
