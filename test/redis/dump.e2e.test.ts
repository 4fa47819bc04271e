import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { contentsOf, fieldExpiriesOf } from '../fixtures/peers/keyContents.ts';
import { Processes } from '../fixtures/peers/processes.ts';
import { type RedisServer, startCurrent, startRedis } from '../fixtures/peers/redisServer.ts';

let processes: Processes;
let server: RedisServer;
let store: Redis;

beforeAll(async () => {
  [processes, server] = await Promise.all([Processes.start(1), startRedis('--sanitize-dump-payload', 'yes')]);
  store = new Redis(`redis://${processes.peers[0]!.redis}/3`);
});

afterAll(async () => {
  store?.disconnect();
  server?.stop();
  await processes?.stop();
});

const many = <T>(count: number, make: (i: number) => T[]): T[] =>
  Array.from({ length: count }, (_, i) => make(i)).flat();
const integers = [
  0,
  12,
  127,
  128,
  -1,
  4095,
  -4096,
  32767,
  -32769,
  2 ** 23,
  -(2 ** 31),
  2 ** 40,
  '-9223372036854775808',
];
/** Around each size at which a listpack changes its encoding. Servers disagree on 16,378 bytes. */
const texts = [0, 63, 64, 125, 126, 4095, 4096, 16_377, 16_379, 70_000].map((length) => 'x'.repeat(length));
const cases: Record<string, (string | number | Buffer)[][]> = {
  'small integer': [['SET', 'K', -100]],
  'large integer': [['SET', 'K', 2 ** 30]],
  'empty string': [['SET', 'K', '']],
  'compressed string': [['SET', 'K', many(9_000, (i) => [`word ${i % 70}`]).join()]],
  bytes: [['SET', 'K', Buffer.from(many(256, (i) => [i]))]],
  'short list': [['RPUSH', 'K', ...integers, 'a']],
  'long list': [['RPUSH', 'K', ...texts, ...many(3_000, (i) => [`item ${i}`])]],
  'set of 16 bits': [['SADD', 'K', 1, -2, 300]],
  'set of 64 bits': [['SADD', 'K', ...integers]],
  'small set': [['SADD', 'K', 'a', '', 5]],
  'large set': [['SADD', 'K', ...many(1_000, (i) => [`m${i}`])]],
  'small hash': [['HSET', 'K', 'a', 1, 2, '']],
  'large hash': [['HSET', 'K', ...many(1_000, (i) => [`f${i}`, i])]],
  'small sorted set': [['ZADD', 'K', '-inf', 'a', 1.5, 'b', 7, 8, 1e100, 'c', 'inf', 'd']],
  'large sorted set': [['ZADD', 'K', ...many(1_000, (i) => [i / 7, `m${i}`])]],
  'empty stream': [['XGROUP', 'CREATE', 'K', 'g', '$', 'MKSTREAM']],
  'stream with groups': [
    ...many(250, (i) => [['XADD', 'K', `${i + 1}-${250 - i}`, i % 9 === 0 ? 'other' : 'n', i]]),
    ...texts.map((text, i) => ['XADD', 'K', `${2 ** 50}-${i}`, 'a', text, 'b', 1]),
    ['XADD', 'K', '18446744073709551615-18446744073709551614', 'n', 1],
    ['XGROUP', 'CREATE', 'K', 'g', 0],
    ['XGROUP', 'CREATE', 'K', 'h', '9-0'],
    ['XGROUP', 'CREATECONSUMER', 'K', 'h', 'idle'],
    ['XREADGROUP', 'GROUP', 'g', 'ann', 'COUNT', 120, 'STREAMS', 'K', '>'],
    ['XCLAIM', 'K', 'g', 'ben', 0, '2-249', '3-248'],
    ['XDEL', 'K', '1-250', '150-101'],
  ],
};

test.each(Object.entries(cases))('%s: from Redis to the store and back', async (key, commands) => {
  const redis = server.client;
  for (const [name, ...words] of commands)
    await redis.call(String(name), ...words.map((one) => (one === 'K' ? key : one)));
  const expected = await contentsOf(redis, key);
  await store.restore(key, 0, await redis.dumpBuffer(key));
  expect(await contentsOf(store, key)).toEqual(expected);
  await redis.restore(key, 0, await store.dumpBuffer(key), 'REPLACE');
  expect(await contentsOf(redis, key)).toEqual(expected);
});

test.each([
  ['redis', 3],
  ['redis', 1_000],
  ['valkey', 3],
] as const)('a hash with expiring fields comes from %s with %i fields, and Redis takes it', async (which, count) => {
  const [source, redis] = await Promise.all([startCurrent(which), startCurrent('redis')]);
  for (const one of [source, redis]) onTestFinished(one.stop);

  await source.client.hset('cart', ...many(count, (i) => [`f${i}`, i]));
  for (const i of [0, 2]) await source.client.call('HPEXPIREAT', 'cart', 4e12 + i, 'FIELDS', 1, `f${i}`);
  const read = async (client: Redis) => [await contentsOf(client, 'cart'), await fieldExpiriesOf(client, 'cart')];

  await store.restore('cart', 0, await source.client.dumpBuffer('cart'), 'REPLACE');
  await redis.client.restore('cart', 0, await store.dumpBuffer('cart'));
  expect([await read(store), await read(redis.client)]).toEqual(Array(2).fill(await read(source.client)));
});

test('libraries of functions go from Redis to the store and back', async () => {
  const redis = server.client;
  await redis.function(
    'LOAD',
    `#!lua name=lib\nredis.register_function('f', function() return '${'x'.repeat(99)}' end)`,
  );

  await store.function('RESTORE', await redis.functionBuffer('DUMP'));
  await redis.function('RESTORE', await store.functionBuffer('DUMP'), 'FLUSH');
  expect([await store.fcall('f', 0), await redis.fcall('f', 0)]).toEqual(Array(2).fill('x'.repeat(99)));
});

test('restored collections accept further commands', async () => {
  await store.multi().rpush('l', 'b').xadd('s', '1-1', 'a', 1).xgroup('CREATE', 's', 'g', 0).exec();
  await store.xreadgroup('GROUP', 'g', 'ann', 'STREAMS', 's', '>');
  for (const key of ['l', 's']) await store.restore(`${key}2`, 0, await store.dumpBuffer(key));
  await store.multi().lpush('l2', 'a').rpush('l2', 'c').exec();
  expect(await store.lrange('l2', 0, -1)).toEqual(['a', 'b', 'c']);
  expect([await store.xgroup('DELCONSUMER', 's2', 'g', 'ann'), await store.xack('s2', 'g', '1-1')]).toEqual([1, 0]);
});

test('options and errors are those of Redis', async () => {
  await server.client.set('old', 'v');
  const payload = await server.client.dumpBuffer('old');
  const lines = [
    ...['k 0 P', 'k 0 P', 'k x x', 'k x P REPLACE', 'k -1 P REPLACE', 'k 0 x REPLACE', 'k 0 0123456789ab REPLACE'],
    ...['k 900000 P REPLACE', 'k 5 P REPLACE ABSTTL', `k ${Date.now() + 900_000} P absttl`, 'k 0 P REPLACE FREQ 255'],
    ...['FREQ 256', 'FREQ', 'FREQ x', 'IDLETIME -1', 'IDLETIME 1 FREQ 1', 'IDLETIME 5', 'x'].map(
      (end) => `k 0 P REPLACE ${end}`,
    ),
  ];
  for (const line of lines) {
    const words = line.split(' ').map((word) => (word === 'P' ? payload : word));
    const [found, expected] = await Promise.all(
      [store, server.client].map(async (client) => [
        line,
        await client.call('RESTORE', ...words).catch((error) => error.message),
        Math.min(await client.ttl('k'), 1),
      ]),
    );
    expect(found).toEqual(expected);
  }
  expect(await store.dump('missing')).toBeNull();
});
