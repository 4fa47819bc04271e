import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { attempt, Random } from '../../../../base/index.ts';
import { FileTree } from './fileTree.ts';
import { partBytes } from './limits.ts';
import { sqlitePackage } from './readLock.ts';
import { Receiver } from './receiver.ts';
import { Sender } from './sender.ts';

const { DatabaseSync } = createRequire(import.meta.url)('sqlite' in process.versions ? 'node:sqlite' : sqlitePackage);

/** A folder and its copy, joined without a network. `onSend` runs in the middle of a round. */
class Pair {
  readonly folder = fs.mkdtempSync(join(tmpdir(), 'selfman-copier-'));
  readonly source = join(this.folder, 'source');
  readonly own = join(this.folder, 'own');
  readonly copy = join(this.own, 'files');
  sentBytes = 0;
  onSend = (_request) => {};
  sender: Sender;

  constructor() {
    for (const path of [this.source, this.own]) fs.mkdirSync(path);
    onTestFinished(() => fs.rmSync(this.folder, { recursive: true }));
    this.connect();
  }

  connect(): void {
    const receiver = new Receiver(this.own);
    const handle = (request, bytes = Buffer.alloc(0)) => {
      this.onSend(request);
      this.sentBytes += bytes.length;
      return receiver.handle(request, bytes);
    };
    this.sender = new Sender(new FileTree(this.source), { send: handle, ask: handle });
  }

  /** Opens a duplicate of the copied database, as an instance would after a failover. */
  query(text: string) {
    const opened = join(this.folder, 'opened');
    fs.rmSync(opened, { recursive: true, force: true });
    fs.cpSync(this.copy, opened, { recursive: true });
    const database = new DatabaseSync(join(opened, 'a.db'));
    expect(database.prepare('pragma integrity_check').get().integrity_check).toBe('ok');
    const row = database.prepare(text).get();
    database.close();
    return { ...row };
  }
}

function contentsOf(root: string) {
  const tree = new FileTree(root);
  const found = [...tree.scan(() => undefined)].sort(([a], [b]) => (a < b ? -1 : 1));
  return found.map(([path, { entry }]) => [
    path,
    entry.type === 'file' ? `${entry.mode} ${fs.readFileSync(tree.pathOf(path), 'base64')}` : entry,
  ]);
}

test.each([1, 2, 3])('the copy follows random changes of files, folders and links (seed %i)', (seed) => {
  const pair = new Pair();
  const random = new Random(seed);
  const pathOf = () => Buffer.from(join(pair.source, random.pick(['a', 'b', 'a/b', 'a/b/c', 'b/\xff'])), 'latin1');
  const bytes = () => Buffer.alloc(random.pick([0, 9, partBytes, 2 * partBytes + 1]), random.below(3));
  const changes = [
    () => fs.writeFileSync(pathOf(), bytes(), { mode: random.pick([0o600, 0o755]) }),
    () => fs.appendFileSync(pathOf(), bytes()),
    () => fs.mkdirSync(pathOf()),
    () => fs.renameSync(pathOf(), pathOf()),
    () => fs.symlinkSync('nowhere/else', pathOf()),
    () => fs.rmSync(pathOf(), { recursive: true }),
  ];
  for (let round = 0; round < 30; round++) {
    for (let i = 0; i < 4; i++) attempt(random.pick(changes));
    if (random.chance(0.2)) pair.connect();
    expect(pair.sender.round(true).isComplete).toBe(true);
    expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));
  }
});

test('files that are only named like the companions of a database are copied', () => {
  const pair = new Pair();
  fs.mkdirSync(join(pair.source, 'trip-journal'));
  for (const name of ['berlin', 'berlin-wal', 'berlin-shm', 'trip', 'trip-journal/day'])
    fs.writeFileSync(join(pair.source, name), name);
  pair.sender.round(true);
  expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));
});

test('a former primary makes its read-only files writable before it receives', () => {
  const pair = new Pair();
  fs.mkdirSync(pair.copy);
  fs.writeFileSync(join(pair.copy, 'a'), '', { mode: 0o400 });
  pair.connect();
  expect(fs.statSync(join(pair.copy, 'a')).mode & 0o777).toBe(0o600);
});

test('only the parts that changed are sent, also over a new connection', () => {
  const pair = new Pair();
  const bytes = Buffer.alloc(10 * partBytes);
  for (const isNew of [false, false, true]) {
    bytes[5 * partBytes]++;
    fs.writeFileSync(join(pair.source, 'large'), bytes);
    if (isNew) pair.connect();
    pair.sender.round(true);
  }
  expect(pair.sentBytes).toBe(12 * partBytes);
});

test('an update that breaks off changes nothing, and one that arrived is finished after a crash (KEEP-4)', () => {
  const pair = new Pair();
  const write = (text) => ['a', 'b'].map((name) => fs.writeFileSync(join(pair.source, name), text));
  write('old');
  pair.sender.round(true);
  const before = contentsOf(pair.copy);
  write('newer');
  pair.onSend = ({ kind }) => expect(kind).not.toBe('commit');
  expect(() => pair.sender.round(true)).toThrow();
  pair.onSend = () => {};
  pair.connect();
  expect(contentsOf(pair.copy)).toEqual(before);
  // A folder in the place of the second file stops the update after the first one.
  pair.onSend = ({ kind }) =>
    kind === 'commit' && [fs.rmSync(join(pair.copy, 'b')), fs.mkdirSync(join(pair.copy, 'b'))];
  expect(() => pair.sender.round(true)).toThrow(/EISDIR/);
  fs.rmdirSync(join(pair.copy, 'b'));
  pair.connect();
  expect(contentsOf(pair.copy)).toEqual(contentsOf(pair.source));
});

const modes = ['journal_mode = wal', 'journal_mode = delete'].flatMap((mode) =>
  ['normal', 'exclusive'].map((locking) => `pragma locking_mode = ${locking}; pragma ${mode}`),
);

test.each(modes)('a database that changes while it is read is never broken in the copy (KEEP-5): %s', (mode) => {
  const pair = new Pair();
  const random = new Random(1);
  const database = new DatabaseSync(join(pair.source, 'a.db'));
  onTestFinished(() => database.close());
  database.exec(`${mode}; pragma synchronous = off; pragma wal_autocheckpoint = 20;
    create table t (id integer primary key, round, text); create index i on t (round, id);
    with recursive n(i) as (select 1 union all select i + 1 from n where i < 300) insert into t select i, 0, '' from n`);
  const changes = [
    'update t set round = round + 1, text = randomblob(800)',
    'update t set text = randomblob(10) where id = 7',
    'pragma wal_checkpoint(truncate)',
    'pragma wal_checkpoint(passive)',
    'vacuum',
  ];
  // The lock of the copier makes some of them fail.
  const change = () => attempt(() => database.exec(random.pick(changes)));
  pair.sender.round(true);
  pair.onSend = ({ kind }) => kind === 'write' && random.chance(0.15) && [change(), change()];
  for (let round = 0; round < 12; round++) {
    change();
    pair.sender.round(true);
    expect(pair.query('select count(*) as rows, count(distinct round) as rounds from t')).toEqual({
      rows: 300,
      rounds: 1,
    });
  }
  pair.onSend = () => {};
  expect(pair.sender.round(true).isComplete).toBe(true);
  const sum = 'select sum(round) as rounds, sum(length(text)) as bytes from t';
  expect(pair.query(sum)).toEqual({ ...database.prepare(sum).get() });
});

test('between two starts of its log, a database costs only its new commits', () => {
  const pair = new Pair();
  const database = new DatabaseSync(join(pair.source, 'a.db'));
  onTestFinished(() => database.close());
  database.exec('pragma journal_mode = wal; create table t (text); insert into t values (randomblob(500000))');
  pair.sender.round(true);
  const before = pair.sentBytes;
  database.exec(
    "insert into t values ('new'); begin; pragma cache_size = 1; insert into t values (randomblob(900000))",
  );
  pair.sender.round(false);
  expect(pair.sentBytes - before).toBeLessThan(10_000);
  expect(pair.query('select count(*) as rows from t')).toEqual({ rows: 2 });
});
