import { expect, test } from 'vitest';
import { ask, put, servingSystem } from '../../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedRedis } from '../../../../../test/fixtures/store/simulatedRedis.ts';

const exec = (redis, ...commands) => redis.pipeline('MULTI', ...commands, 'EXEC').at(-1);

test('using database 1 changes nothing for a transaction on all keys of database 0', () => {
  const system = servingSystem(1);
  const redis = simulatedRedis(system);
  redis.pipeline('MSET a 1 b 2', 'SELECT 1', 'SET a 1', 'SELECT 0');
  expect(exec(redis, 'DBSIZE', 'FLUSHDB', 'SET c 1', 'DBSIZE')).toEqual([2, 'OK', 'OK', 1]);

  ask(system, put('\xff'.repeat(8), 'above the databases'));
  expect(exec(redis, 'DBSIZE', 'FLUSHDB', 'DBSIZE')).toEqual([2, 'OK', 0]);
  expect(exec(redis, 'FLUSHDB', 'SELECT 1', 'GET a')).toEqual(['OK', 'OK', '1']);
});

test('a command inside MULTI may have keys in several cells, and later commands wait for it', () => {
  const system = servingSystem(1);
  const redis = simulatedRedis(system);
  ask(system, { kind: 'border', at: 'm' });
  redis.pipeline('RPUSH a x y', 'SET b 1', 'WATCH b missing');

  const replies = redis.pipeline('MULTI', 'LMOVE a z LEFT LEFT', 'RENAME b y', 'DBSIZE', 'EXEC', 'GET y');
  expect(replies.slice(-2)).toEqual([['x', 'OK', 3], '1']);

  redis.pipeline('WATCH y', 'INCR y');
  expect(exec(redis, 'RENAME y b')).toBeNull();
  expect(exec(redis, 'FLUSHALL', 'DBSIZE')).toEqual(['OK', 0]);
});
