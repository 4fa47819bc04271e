import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { type TestClient, TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { Random } from '../../../foundation/base/index.ts';
import { commandTable } from '../commands/commandTable.ts';
import { newUser } from './user.ts';
import { UserDirectory } from './userDirectory.ts';

const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
const all = { isOn: true, commands: ['+@all'], keys: ['*'], channels: ['*'] };

/** Keys that the user may not use. It knows the names of the first ones, and must not learn those of the others. */
const foreign = [
  ...['SET other MARKER', 'RPUSH other:list MARKER', 'SADD other:set MARKER', 'HSET other:hash f MARKER'],
  ...['ZADD other:sorted 1 MARKER', 'SET hidden:1 MARKER', 'SADD hidden:set MARKER', 'XADD other:stream 1 f MARKER'],
];
const read = [
  ...['GET other', 'LRANGE other:list 0 -1', 'SMEMBERS other:set', 'HGETALL other:hash', 'TTL other'],
  ...[
    'ZRANGE other:sorted 0 -1 WITHSCORES',
    'GET hidden:1',
    'SMEMBERS hidden:set',
    'TTL hidden:1',
    'XINFO STREAM other:stream',
  ],
];
const allowed = 'app:1 app:2 app:list app:set app:hash app:sorted'.split(' ');
const words = (
  'other other:list other:set other:hash other:sorted other:stream STREAMS a z * ? f ' +
  '0 1 2 -1 100 [a (a [z - + -inf +inf LIMIT COUNT MATCH STORE KEYS WEIGHTS AGGREGATE SUM NX XX GT LT GET EX PX KEEPTTL ' +
  'REPLACE COPY LEFT RIGHT BEFORE BYLEX BYSCORE REV WITHSCORES WITHVALUES TYPE string DB BLOCK'
).split(' ');
/** They end or silence the connection, or belong to other tests. */
const skipped = new Set(['quit', 'reset', 'auth', 'hello', 'acl', 'shutdown', 'client', 'config', 'select']);

function said(client: TestClient, line: string): string {
  client.send(`${line}\r\n`);
  return client.replies();
}

test.each([1, 2, 3, 4])('no command reads or changes a key that its user may not use (seed %i)', (seed) => {
  const users = new UserDirectory(hash, { ...newUser('selfman'), ...all, passwords: [hash('root')] });
  const gateway = new TestGateway(undefined, users).upgrade();
  const admin = gateway.connect();
  said(admin, 'AUTH selfman root');
  for (const line of foreign) expect(said(admin, line)).not.toMatch(/^-/);
  const before = read.map((line) => said(admin, line));
  said(admin, 'ACL SETUSER app on nopass ~app:* +@all');
  const app = gateway.connect();
  expect(said(app, 'AUTH app any')).toBe('+OK\r\n');
  const random = new Random(seed);
  const names = [...commandTable.keys()].filter((name) => !skipped.has(name) && !name.endsWith('subscribe'));
  let done = 0;
  for (let i = 0; i < 5_000; i++) {
    const word = () => random.pick(random.chance(0.4) ? allowed : words);
    const line = [random.pick(names), ...Array.from({ length: random.below(6) }, word)].join(' ');
    const reply = said(app, line);
    gateway.pass(reply === '' ? 2_000 : 0);
    expect(`${line}: ${reply}${app.replies()}`).not.toMatch(/MARKER|hidden/);
    if (!reply.startsWith('-')) done++;
  }
  expect(done).toBeGreaterThan(200);
  expect(read.map((line) => said(admin, line))).toEqual(before);
});

test('a user may use only its channels, and is disconnected when it loses one that it listens to', () => {
  const users = new UserDirectory(hash, { ...newUser('selfman'), ...all, passwords: [hash('root')] });
  const gateway = new TestGateway(undefined, users).upgrade();
  const admin = gateway.connect();
  const app = gateway.connect();
  said(admin, 'AUTH selfman root');
  said(admin, 'ACL SETUSER app on nopass &news:* +@all');
  said(app, 'AUTH app any');
  for (const line of [
    'SUBSCRIBE news:1 other',
    'PSUBSCRIBE *',
    'PSUBSCRIBE news:1*',
    'PUBLISH other x',
    'SSUBSCRIBE a',
  ])
    expect(said(app, line)).toBe('-NOPERM No permissions to access a channel\r\n');
  expect(said(admin, 'ACL DRYRUN app PUBLISH other x')).toContain("access the 'other' channel");
  expect(said(app, 'PSUBSCRIBE news:*')).toContain('psubscribe');
  said(admin, 'ACL SETUSER app &more');
  expect(app.isClosed).toBe(false);
  said(admin, 'ACL SETUSER app resetchannels');
  expect(app.isClosed).toBe(true);
});
