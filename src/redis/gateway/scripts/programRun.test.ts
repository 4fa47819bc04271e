import { expect, test, vi } from 'vitest';
import { ask, problems, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';
import { Random } from '../../../foundation/base/index.ts';
import { RemoteRun } from '../../../store/state/index.ts';

// `@` is the key prefix. `K` is any key, `N` a number, `I` an index and `C` a count.
const templates = `
  SET K N, SET K N PXAT 1, APPEND K xN, INCR K, GETDEL K, MGET K K, SETRANGE K C x, SETBIT K N 1, BITOP OR K K K,
  DEL K, EXISTS K K, TYPE K, RENAME K K, RENAMENX K K, COPY K K REPLACE, COPY K K REPLACE, PEXPIREAT K 1,
  PEXPIREAT K 9000000000000, PERSIST K, PEXPIRETIME K, PFADD K N N, PFMERGE K K, PFCOUNT K, KEYS @*,
  RPUSH @l N N, LPUSH K N, LPOP @l C, RPOP @l C, LRANGE @l I I, LINDEX @l I, LSET @l I N, LTRIM @l C -C, LREM @l 0 N,
  LINSERT @l BEFORE N N, LPOS @l N RANK -1, LMOVE @l K LEFT RIGHT, LMPOP 2 K @l RIGHT COUNT C, SORT @l DESC STORE K,
  SADD @s N N, SREM @s N N, SMISMEMBER @s N N, SMOVE @s K N, SINTERCARD 2 @s K, SUNIONSTORE K @s K, SDIFFSTORE K @s K,
  SSCAN @s 0 COUNT C, SORT @s LIMIT C 5 GET @*, HSET @h N N, HDEL @h N N, HINCRBY @h N C, HMGET @h N N, HKEYS @h,
  ZADD @z N N N N, ZINCRBY @z C N, ZREM @z N N, ZRANK @z N, ZREVRANK @z N, ZRANGE @z I I WITHSCORES, ZCOUNT @z N N,
  ZREVRANGEBYSCORE @z N -inf LIMIT C C, ZPOPMIN @z C, ZPOPMAX @z C, ZREMRANGEBYSCORE @z N N, ZREMRANGEBYRANK @z I I,
  ZUNIONSTORE K 2 @z @s, ZINTERSTORE @z 2 @z K, ZRANGESTORE K @z I I, ZREMRANGEBYRANK @z 0 -1,
  XADD @x 9000-* f N, XADD @x MAXLEN N 9000-* f N, XDEL @x N N, XTRIM @x MINID N, XTRIM @x MAXLEN ~ N, XTRIM @x MAXLEN 0,
  XRANGE @x N + COUNT C, XREVRANGE @x N - COUNT C, XREAD COUNT C STREAMS @x K N N, XGROUP CREATE @x g N MKSTREAM,
  XREADGROUP GROUP g a COUNT N STREAMS @x >, XREADGROUP GROUP g b COUNT C STREAMS @x 0, XACK @x g N N, XPENDING @x g,
  XAUTOCLAIM @x g b 0 N COUNT C, XCLAIM @x g b 0 N N, XGROUP DELCONSUMER @x g a, XGROUP DESTROY @x g, XINFO GROUPS @x,
  HSETEX K PXAT 1 FIELDS 1 N N, HSETEX @h PXAT 4000000000000 FIELDS 1 N N, HGETEX @h PXAT 1 FIELDS 2 N N`
  .trim()
  .split(/,\s+/);
const keys = [...'lshzxab'].map((name) => `@${name}`);
/** Collections of this size need several pages, and are removed in bulk. */
const size = 300;
const numbers = Array.from({ length: size }, (_, i) => i + 1);
const fill = [
  `DEL ${keys.join(' ')}`,
  `RPUSH @l ${numbers.join(' ')}`,
  `SADD @s ${numbers.join(' ')}`,
  `HSET @h ${numbers.map((n) => `${n} ${n}`).join(' ')}`,
  `ZADD @z ${numbers.map((n) => `${n} ${n}`).join(' ')}`,
  ...numbers.map((n) => `XADD @x ${n} f v`),
  'XGROUP CREATE @x g 0',
  `XREADGROUP GROUP g a COUNT ${size / 2} STREAMS @x >`,
];
const reads =
  'GET K, PEXPIRETIME K, LRANGE K 0 -1, SMEMBERS K, HGETALL K, ZRANGE K 0 -1 WITHSCORES, XRANGE K - +, XLEN K, XPENDING K g, XINFO GROUPS K, MEMORY USAGE K';
const contents = keys.flatMap((key) => reads.replaceAll(' K', ` ${key}`).split(', '));
const script = `local replies = {}
  for i, line in ipairs(ARGV) do replies[i] = redis.pcall(unpack(cjson.decode(line))) end
  return replies`;

function randomLine(random: Random): string {
  return random.pick(templates).replace(/(?<=[ x-])[KNIC](?= |$)/g, (letter) => {
    if (letter === 'K') return random.pick(keys);
    if (letter === 'C') return String(1 + random.below(size / 4));
    return String(letter === 'N' ? 1 + random.below(size) : random.below(2 * size) - size);
  });
}

function twoCells(seed: number) {
  const system = servingSystem(seed);
  ask(system, { kind: 'border', at: 'm' });
  return { system, client: simulatedRedis(system, 1) };
}

test('random commands have the same effects in a script, in one cell or several, as directly', () => {
  const { system, client } = twoCells(1);
  const random = new Random(1);
  const run = (prefix: string, lines: readonly string[], named?: readonly string[]): unknown[] => {
    const own = lines.map((line) => line.replaceAll('@', prefix));
    const calls = own.map((line) => JSON.stringify(line.split(' ')));
    const replies = named ? client.call(['EVAL', script, named.length, ...named, ...calls]) : client.pipeline(...own);
    return JSON.parse(JSON.stringify(replies).replaceAll(prefix, '@'));
  };
  const ways = [['d:'], ['e:', ['e']], ['f:', ['f', 'z']]] as const;
  for (const [prefix] of ways) run(prefix, fill, []);
  for (let batch = 0; batch < 8; batch++) {
    const lines = Array.from({ length: 15 }, () => randomLine(random));
    const [direct, ...scripted] = ways.map(([prefix, named]) => run(prefix, lines, named));
    for (const replies of scripted) expect(replies, lines.join(', ')).toEqual(direct);
  }
  const [direct, ...scripted] = ways.map(([prefix]) => run(prefix, contents));
  for (const replies of scripted) expect(replies).toEqual(direct);
  expect(problems(system)).toEqual([]);
});

test('a script that has used other databases neither lists nor flushes their keys in database 0', () => {
  const { client } = twoCells(2);
  const lines = ['SET a 0', 'SELECT 1', 'SET b 1', 'SELECT 0', 'KEYS *', 'DBSIZE', 'FLUSHDB'];
  const calls = lines.map((line) => JSON.stringify(line.split(' ')));
  expect(client.call(['EVAL', script, 0, ...calls])).toEqual(['OK', 'OK', 'OK', 'OK', ['a'], 1, 'OK']);
  expect(client.pipeline('SELECT 1', 'GET b')).toEqual(['OK', '1']);
});

test('a script over several cells may write a field that expires at once to a missing hash', () => {
  const code = "redis.call('hsetex', 'a', 'ex', 0, 'fields', 1, 'f', 1) return redis.call('set', 'z', 1)";

  expect(twoCells(6).client.pipeline(['EVAL', code, 2, 'a', 'z'], 'EXISTS a z')).toEqual(['OK', 1]);
});

test('COL-8: a script over several cells does not renew a field that another client has seen expire', () => {
  const { system, client } = twoCells(5);
  const observer = simulatedRedis(system, 1);
  const renew = "redis.call('incr', 'z') return redis.call('hpersist', 'a', 'fields', 1, 'lease')[1]";
  const outcomes = new Set();

  for (let lifeMs = 1; lifeMs <= 40; lifeMs++) {
    client.call('HSET a other 1');
    client.call(`HSETEX a PX ${lifeMs} FIELDS 1 lease 1`);
    client.send(['EVAL', renew, 2, 'a', 'z']);

    const seen = Array.from({ length: 12 }, () => observer.call('HEXISTS a lease'));
    expect(seen.join('')).toMatch(/^1*0*$/);
    outcomes.add(client.take(1)[0]);
  }

  expect([...outcomes].sort()).toEqual([-2, 1]);
});

test('a script over several cells draws the same members in each run, so it needs few runs', () => {
  const { client } = twoCells(3);
  const runs = vi.spyOn(RemoteRun.prototype, 'run');
  client.call(['SADD', 'a', ...Array.from({ length: 2000 }, (_, i) => i)]);
  const code =
    "for i = 1, 20 do redis.call('incr', 'z' .. redis.call('spop', 'a')) end return redis.call('scard', 'a')";
  expect(client.call(['EVAL', code, 2, 'a', 'z'])).toBe(1980);
  expect(runs.mock.calls.length).toBeLessThan(30);
  runs.mockRestore();
});

test('a script over several cells fetches scattered elements in one round, and no others', () => {
  const { client } = twoCells(4);
  client.call(['SADD', 'a', ...Array.from({ length: 5_000 }, (_, i) => i)]);
  const runs = vi.spyOn(RemoteRun.prototype, 'run');
  const pages = vi.spyOn(RemoteRun.prototype, 'learn');

  const code = "for i = 4900, 5099 do redis.call('incrby', 'z', redis.call('sismember', 'a', i)) end";
  expect(client.pipeline(['EVAL', code, 2, 'a', 'z'], 'GET z')).toEqual([null, '100']);
  expect(runs).toHaveBeenCalledTimes(2);
  expect(pages.mock.calls.flatMap(([, { rows }]) => rows).length).toBeLessThan(500);
  vi.restoreAllMocks();
});

test('short commands that write much data end a script before the memory does', () => {
  const redis = simulatedRedis(servingSystem(1));
  const source = "for i = 1, 100 do redis.call('SETRANGE', 'k' .. i, 8e6, 'x') end";
  expect(redis.call(['EVAL', source, 1, 'k'])).toContain('the changed data takes more');
  expect(redis.call('DBSIZE')).toBe(0);
});
