import { expect, test } from 'vitest';
import { ask, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';

const cart = 'selfman:store:shop.data:cart';

function filledSystem(database = 0) {
  const system = servingSystem(1);
  const redis = simulatedRedis(system);
  redis.pipeline(`SELECT ${database}`, `MSET a 1 ${cart} full z 2`);

  return { system, redis };
}

const flushes = [
  [['FLUSHDB']],
  [['FLUSHALL']],
  [['MULTI', 'FLUSHDB', 'EXEC']],
  [['WATCH missing', 'MULTI', 'FLUSHALL', 'EXEC']],
  [[['EVAL', "return redis.call('flushall')", 0]]],
  [[['EVAL', "return redis.call('del', unpack(redis.call('keys', '*')))", 0]]],
  [['SWAPDB 0 3']],
] as const;

test.each(flushes)('DB-3: %j leaves the stores of applications alone', (requests) => {
  for (const database of [0, 3]) {
    const { redis } = filledSystem(database);
    redis.pipeline(...requests);

    expect(redis.pipeline('MGET a z', `GET ${cart}`, 'DBSIZE')).toEqual([[null, null], 'full', 0]);
  }
});

test('DB-3: listings show the stores of applications only for a pattern that names them', () => {
  const { redis } = filledSystem();
  expect(redis.pipeline('KEYS *', 'KEYS selfman:*', 'SCAN 0')).toEqual([['a', 'z'], [], ['0', ['a', 'z']]]);
  expect(redis.pipeline('MULTI', 'DBSIZE', 'EXEC').at(-1)).toEqual([2]);
  expect(redis.pipeline('DEL a z', 'RANDOMKEY', 'KEYS selfman:store:*')).toEqual([2, null, [cart]]);
});

test('DB-3: a cell is not cleared if an application has written to it since the first read', () => {
  const { system, redis } = filledSystem();

  expect(ask(system, { kind: 'clear' })).toMatchObject({ answer: { kind: 'notDone' } });
  expect(redis.call(`GET ${cart}`)).toBe('full');
});
