import { expect, test } from 'vitest';
import { ask, problems, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';
import { Random } from '../../../foundation/base/index.ts';

/** So few elements of this size make a collection large. */
const count = 40;
const filler = 'x'.repeat(100_000);
const numbers = Array.from({ length: count }, (_, i) => i);

const kinds = {
  list: { add: (i) => `RPUSH a ${i}${filler}`, read: 'LRANGE KEY 0 -1' },
  set: { add: (i) => `SADD a ${i}${filler}`, read: 'SMEMBERS KEY' },
  hash: { add: (i) => `HSETEX a PXAT ${4e12 + i} FIELDS 1 ${i} ${filler}`, read: 'HPEXPIRETIME KEY FIELDS 2 0 39' },
  zset: { add: (i) => `ZADD a ${-i} ${i}${filler}`, read: 'ZRANGE KEY 30 33 WITHSCORES' },
  stream: { add: (i) => `XADD a ${i + 1} f ${filler}`, read: 'XRANGE KEY - +' },
};

function filled(seed, kind = 'list') {
  const system = servingSystem(seed);
  ask(system, { kind: 'border', at: 'm' });
  system.universe.runFor(1_000);

  const client = simulatedRedis(system, 1);
  for (const i of numbers) client.call(kinds[kind].add(i));
  return { system, client };
}

test.each(Object.keys(kinds))('a large %s is copied and renamed into another cell, with its expiry', (kind) => {
  const { system, client } = filled(1, kind);
  const digestOf = (key) => JSON.stringify(client.call(kinds[kind].read.replace('KEY', key))).replaceAll(filler, '');
  const before = digestOf('a');

  expect(client.pipeline('EXPIREAT a 5000000000', 'SADD y old', 'COPY a y', 'COPY a y REPLACE')).toEqual([1, 1, 0, 1]);
  expect(client.pipeline('RENAMENX a y', 'RENAME a y', 'RENAMENX y b', 'KEYS *', 'DBSIZE')).toEqual([
    0,
    'OK',
    1,
    ['b'],
    1,
  ]);
  expect([digestOf('b'), client.call('EXPIRETIME b')]).toEqual([before, 5_000_000_000]);
  expect(problems(system)).toEqual([]);
});

test('a collection goes in one transaction to a key that a border separates from its staging key', () => {
  const { system, client } = filled(1);
  ask(system, { kind: 'border', at: 'y\0' });
  system.universe.runFor(1_000);

  expect(client.pipeline('EXISTS y z', 'RENAME a y', 'LLEN y')).toEqual([0, 'OK', count]);
});

test('COL-9: others see the old keys until the end, and their writes come wholly before or after it', () => {
  const { system, client } = filled(2);
  const other = simulatedRedis(system, 2);
  const writer = simulatedRedis(system, 0);
  const seen = new Set();

  client.send('RENAME a y');
  for (let i = 0; i < 100; i++) {
    writer.send('RPUSH a late');
    seen.add(other.pipeline('MULTI', 'KEYS *', 'EXEC')[2][0].join());
  }

  expect(client.take(1)).toEqual(['OK']);
  expect(writer.take(100).every(Number.isInteger)).toBe(true);
  expect([...seen].filter((keys) => !['a', 'y', 'a,y'].includes(keys))).toEqual([]);
  expect(other.call('LLEN a') + other.call('LLEN y')).toBe(count + 100);
  expect(problems(system)).toEqual([]);
});

test.each([1, 2, 3, 4, 5, 6])(
  'COL-9: a crash leaves the whole list under one name, and no staged rows: seed %i',
  (seed) => {
    const { system, client } = filled(seed);
    const random = new Random(seed);
    const victim = system.hosts[seed % 3];

    client.send('RENAME a y');
    system.universe.runFor(random.below(120));
    system.crash(victim);
    system.universe.runFor(1_000);
    system.start(victim);
    system.universe.runFor(12_000);

    const after = simulatedRedis(system, 2);
    expect(after.pipeline('LLEN a', 'LLEN y').sort()).toEqual([0, count]);
    expect(after.pipeline('DBSIZE', 'DEL a y')).toEqual([1, 1]);
    expect(problems(system)).toEqual([]);
  },
);
