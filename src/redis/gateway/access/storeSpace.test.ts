import { expect, test } from 'vitest';
import { type TestClient, TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { Random } from '../../../foundation/base/index.ts';
import { commandTable } from '../commands/commandTable.ts';

const stores = { accepts: (user: string, password: string) => /^shop\.\w+$/.test(user) && password === 'secret' };

function said(client: TestClient, line: string): string {
  client.send(`${line}\r\n`);
  return client.replies();
}

function storeClient(gateway: TestGateway, user = 'shop.data'): TestClient {
  const client = gateway.connect();
  expect(said(client, `AUTH ${user} secret`)).toBe('+OK\r\n');
  return client;
}

test('a store sees its own keys alone: others are neither read, counted nor deleted', () => {
  const gateway = new TestGateway(undefined, undefined, stores);
  const everybody = gateway.connect();
  said(everybody, 'MSET a 1 b 2');
  const data = storeClient(gateway);
  const cache = storeClient(gateway, 'shop.cache');
  expect(said(data, 'MSET a 7 c 8')).toBe('+OK\r\n');
  expect(said(cache, 'SET a 9')).toBe('+OK\r\n');
  expect(['GET a', 'GET b', 'DBSIZE', 'KEYS *'].map((line) => said(data, line))).toEqual([
    ...['$1\r\n7\r\n', '$-1\r\n', ':2\r\n', '*2\r\n$1\r\na\r\n$1\r\nc\r\n'],
  ]);
  expect(said(data, 'FLUSHALL')).toBe('+OK\r\n');
  expect(said(data, 'DBSIZE')).toBe(':0\r\n');
  expect([said(everybody, 'GET a'), said(cache, 'GET a')]).toEqual(['$1\r\n1\r\n', '$1\r\n9\r\n']);
  for (const line of [
    'CONFIG SET requirepass x',
    'CLIENT KILL ID 1',
    'MONITOR',
    'SLOWLOG GET',
    'ACL LIST',
    'SELFMAN RANGE "" ""',
  ])
    expect(said(data, line)).toMatch(/^-NOPERM/);
  expect(said(data, 'CLIENT LIST').match(/user=\S+/g)).toEqual(['user=shop.data']);
  expect(said(gateway.connect(), 'AUTH shop.data wrong')).toMatch(/^-WRONGPASS/);
});

test('a client that waits for an element gets one of its own store', () => {
  const gateway = new TestGateway(undefined, undefined, stores);
  const data = storeClient(gateway);
  const cache = storeClient(gateway, 'shop.cache');
  data.send('BLPOP queue 0\r\n');
  cache.send('RPUSH queue other\r\n');
  gateway.pass(2_000);
  expect(data.replies()).toBe('');
  storeClient(gateway).send('RPUSH queue job\r\n');
  gateway.pass(2_000);
  expect(data.replies()).toBe('*2\r\n$5\r\nqueue\r\n$3\r\njob\r\n');
});

test('OPS-10: a closed store refuses its commands, and gives nothing to a client that was waiting', () => {
  const gateway = new TestGateway(undefined, undefined, stores);
  const waiting = storeClient(gateway);
  const writing = storeClient(gateway);
  const everybody = gateway.connect();
  waiting.send('BLPOP queue 0\r\n');

  gateway.closedStores.add('shop.data');
  expect(said(writing, 'SET a 1')).toMatch(/^-CLUSTERDOWN this peer has been out of contact/);
  expect(said(storeClient(gateway, 'shop.cache'), 'SET a 1')).toBe('+OK\r\n');

  expect(said(everybody, 'RPUSH selfman:store:shop.data:queue job')).toBe(':1\r\n');
  gateway.pass(2_000);
  expect(waiting.replies()).toMatch(/^-CLUSTERDOWN/);

  gateway.closedStores.clear();
  expect([said(writing, 'EXISTS a'), said(writing, 'LLEN queue')]).toEqual([':0\r\n', ':1\r\n']);
});

test('OPS-14: the calls of a store carry its epoch, once all peers can read that', () => {
  const gateway = new TestGateway(undefined, undefined, stores);
  const epochOf = (client) => {
    said(client, 'SET a 1');
    return gateway.calls.findLast(({ command }) => command.kind === 'put').storeEpoch;
  };

  gateway.storeEpoch = 7;
  expect(epochOf(storeClient(gateway))).toBeUndefined();

  gateway.upgrade();
  expect([storeClient(gateway), gateway.connect()].map(epochOf)).toEqual([7, undefined]);
});

const words = (
  'a b c list set hash sorted a* * ? f 0 1 2 -1 100 [a (a [z - + -inf +inf LIMIT COUNT MATCH STORE KEYS WEIGHTS ' +
  'AGGREGATE SUM NX XX GT LT GET EX PX KEEPTTL REPLACE COPY LEFT RIGHT BEFORE BYLEX BYSCORE REV WITHSCORES TYPE string DB'
).split(' ');
/** They end or silence the connection, show its peer, are refused, or cannot be queued. */
const skipped = new Set(
  'quit reset auth hello acl shutdown client config select info selfman command time wait debug object memory flushdb flushall dbsize role lastsave'.split(
    ' ',
  ),
);

test.each([1, 2, 3, 4])('every command answers a store as it answers a client that has all keys (seed %i)', (seed) => {
  const shared = new TestGateway(undefined, undefined, stores).upgrade();
  const own = new TestGateway().upgrade();
  const everybody = shared.connect();
  for (const line of ['SET a other', 'RPUSH list other', 'SADD set other', 'HSET hash f other', 'ZADD sorted 9 other'])
    said(everybody, line);
  const clients = [storeClient(shared), own.connect()];
  const random = new Random(seed);
  const names = [...commandTable.values()]
    .filter(({ name, flags }) => !skipped.has(name) && !flags.includes('admin') && !name.endsWith('subscribe'))
    .map(({ name }) => name);
  let done = 0;
  for (let i = 0; i < 3_000; i++) {
    const line = [random.pick(names), ...Array.from({ length: random.below(6) }, () => random.pick(words))].join(' ');
    const [one, other] = clients.map((client) => said(client, line).replace(/\d{9,}/g, 'N'));
    if (!/SRANDMEMBER|SPOP|RANDOMKEY|HRANDFIELD|ZRANDMEMBER/i.test(line))
      expect(`${line}: ${one}`).toBe(`${line}: ${other}`);
    if (!one!.startsWith('-')) done++;
    for (const gateway of [shared, own]) gateway.pass(one === '' ? 2_000 : 0);
    for (const client of clients) client.replies();
  }
  expect(done).toBeGreaterThan(300);
});
