import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';
import { prefixOfDatabase } from '../../../store/command/index.ts';

const refused = (database) =>
  `-ERR command not executed, because SELECT ${database} was refused. Select a database first\r\n`;
const everything = {
  kind: 'range',
  from: '',
  to: undefined,
  rowsMax: 99,
  bytesMax: 9999,
  isDown: false,
  withValues: true,
};

test('after a refused SELECT no command is executed until a SELECT or RESET succeeds', () => {
  const client = new TestGateway().connect();
  client.send('SET customers all\r\nSELECT 16\r\nFLUSHDB\r\nSELECT x\r\nSET customers none\r\nPING\r\n');
  const invalid = '-ERR value is not an integer or out of range\r\n';
  expect(client.replies()).toBe(
    `+OK\r\n-ERR DB index is out of range\r\n${refused('16')}${invalid}${refused('x')}${refused('x')}`,
  );
  client.send('SELECT 0\r\nGET customers\r\nSELECT 17\r\nRESET\r\nGET customers\r\n');
  expect(client.replies()).toMatch(/^\+OK\r\n\$3\r\nall\r\n-ERR .*\r\n\+RESET\r\n\$3\r\nall\r\n$/);
});

test('SELECT waits for the feature level, and without it nothing reaches database 0', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  client.send('SELECT 1\r\nFLUSHDB\r\n');
  gateway.pass(1_000);
  expect(client.replies()).toBe('');
  gateway.pass(4_000);
  expect(client.replies()).toMatch(/^-ERR this command is available when all peers .*\r\n-ERR command not executed/);
  client.send('SELECT 1\r\nPING\r\n');
  gateway.upgrade().pass(100);
  expect(client.replies()).toBe('+OK\r\n+PONG\r\n');
});

test('each database has its own keys, count and cells, and database 0 keeps keys on both sides of them', () => {
  const system = servingSystem(1);
  const highest = '\xff'.repeat(12);
  ask(system, put(highest, 'old'));
  const a = simulatedRedis(system, 0);
  const b = simulatedRedis(system, 1);
  expect(a.pipeline('SET k 0', 'SELECT 3', 'GET k', 'SET k 3', 'SADD s x', 'DBSIZE')).toEqual([
    'OK',
    'OK',
    null,
    'OK',
    1,
    2,
  ]);
  expect(b.pipeline('SELECT 15', 'SET k 15', 'KEYS *', 'SELECT 0', 'DBSIZE')).toEqual(['OK', 'OK', ['k'], 'OK', 2]);
  expect(b.call('KEYS *')).toHaveLength(2);
  expect(b.call('INFO keyspace')).toMatch(/db0:keys=2,.*\r\ndb3:keys=2,.*\r\ndb15:keys=1,/);
  for (const command of [everything, { ...everything, isDown: true }])
    expect(
      answerOf(ask(system, command))
        .rows.map(({ key }) => key)
        .sort(),
    ).toEqual(['k', highest]);
  const read = answerOf(ask(system, { kind: 'transaction', checks: [], ranges: [], commands: [everything] }));
  const checks = read.answers[0].rows.map(({ key, version }) => ({ key, version }));
  const ranges = [{ from: '', to: undefined, count: 2, newestVersion: Number.MAX_SAFE_INTEGER }];
  expect(answerOf(ask(system, { kind: 'transaction', checks, ranges, commands: [put('k', 'new')] })).kind).toBe(
    'executed',
  );
  expect(answerOf(ask(system, { kind: 'merge', at: prefixOfDatabase(3) })).kind).toBe('declined');
  expect(b.pipeline('FLUSHDB', 'DBSIZE', 'SELECT 15', 'GET k', 'FLUSHDB', 'DBSIZE')).toEqual([
    'OK',
    0,
    'OK',
    '15',
    'OK',
    0,
  ]);
  expect(a.pipeline('GET k', 'SELECT 0', 'SET k 0', 'FLUSHALL', 'INFO keyspace')).toEqual([
    '3',
    'OK',
    'OK',
    'OK',
    '# Keyspace\r\n',
  ]);
  expect(problems(system)).toEqual([]);
});

test('MOVE, COPY, SWAPDB, transactions and scripts work across databases', () => {
  const system = servingSystem(2);
  const a = simulatedRedis(system, 0);
  const b = simulatedRedis(system, 2);
  expect(a.pipeline('ZADD z 1 m', 'EXPIRE z 100', 'MOVE z 1', 'MOVE z 1', 'SET k v', 'COPY k k DB 1')).toEqual([
    1,
    1,
    1,
    0,
    'OK',
    1,
  ]);
  expect(b.pipeline('SELECT 1', 'ZRANGE z 0 -1', 'GET k', 'MOVE k 0', 'SET k w')).toEqual(['OK', ['m'], 'v', 0, 'OK']);
  expect(a.pipeline('SWAPDB 0 1', 'GET k', 'ZSCORE z m')).toEqual(['OK', 'w', '1']);
  expect(a.call('TTL z')).toBeGreaterThan(90);
  expect(b.pipeline('GET k', 'EXISTS z')).toEqual(['v', 0]);
  expect(a.pipeline('MULTI', 'SELECT 2', 'INCR n', 'DBSIZE', 'EXEC', 'GET n').slice(4)).toEqual([['OK', 1, 1], '1']);
  // A transaction that is not executed selects nothing.
  expect(
    a.pipeline('MULTI', 'SELECT 0', 'DISCARD', 'WATCH n', 'INCR n', 'MULTI', 'SELECT 0', 'EXEC', 'GET n').slice(7),
  ).toEqual([null, '2']);
  const script = "redis.call('select', 7) redis.call('set', 'k', 7) return redis.call('dbsize')";
  expect(a.pipeline(['EVAL', script, 0], 'GET k', 'SELECT 7', 'GET k')).toEqual([1, null, 'OK', '7']);
  expect(b.pipeline('MULTI', 'FLUSHALL', 'EXEC', 'INFO keyspace').slice(2)).toEqual([['OK'], '# Keyspace\r\n']);

  // The cell above the newest database may still be electing its leader.
  system.universe.runFor(1_000);
  expect(problems(system)).toEqual([]);
});
