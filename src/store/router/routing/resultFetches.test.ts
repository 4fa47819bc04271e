import { expect, test } from 'vitest';
import { ask, problems, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';

const valueBytes = 4_000_000;
const mget = (count) => `MGET${' large'.repeat(count)}`;
/** Long texts as their lengths. */
const brief = (reply) => (Array.isArray(reply) ? reply.map(brief) : reply?.length > 1_000 ? reply.length : reply);
const values = (count) => Array(count).fill(valueBytes);

/** A client at a peer that does not lead. */
function withLargeValue(seed) {
  const system = servingSystem(seed);
  const follower = system.hosts.findIndex(({ name }) => !system.leaderReport().leader.startsWith(name));
  const redis = simulatedRedis(system, follower);
  redis.call(`SETRANGE large ${valueBytes - 1} x`);
  return { system, redis };
}

test('answers above the size of a message keep their place among reads and writes', () => {
  const { system, redis } = withLargeValue(1);
  expect(brief(redis.pipeline(mget(4), 'STRLEN large'))).toEqual([values(4), valueBytes]);
  expect(brief(redis.pipeline('INCR n', mget(4), 'DEL large', mget(1)))).toEqual([1, values(4), 1, [null]]);
  expect(problems(system)).toEqual([]);
});

test('a script may answer more than the log holds, whether it writes or not', () => {
  const { system, redis } = withLargeValue(5);
  const script = (name, read) => [name, `local v = redis.call('${read}', KEYS[1]) return {v, v, v, v}`, 1, 'large'];
  const replies = redis.pipeline(script('EVAL_RO', 'get'), 'INCR n', script('EVAL', 'getdel'), 'EXISTS large');

  expect(brief(replies)).toEqual([values(4), 1, values(4), 0]);
  expect(problems(system)).toEqual([]);
});

test('a transfer may take longer than the timeout of its call', () => {
  const { system, redis } = withLargeValue(2);
  system.universe.network.setConditions({ latencyMs: 150 });
  const { nowMs } = system;

  expect(brief(redis.pipeline('MULTI', mget(5), 'DEL large', 'EXEC').at(-1))).toEqual([values(5), 1]);
  expect(system.nowMs - nowMs).toBeGreaterThan(5_000);
});

test('a read is repeated if its holder dies', () => {
  const { system, redis } = withLargeValue(3);
  const leader = system.hosts.find(({ name }) => system.leaderReport().leader.startsWith(name));
  system.universe.network.setConditions({ latencyMs: 20 });
  redis.send(mget(4));
  system.universe.runFor(300);
  system.crash(leader);

  expect(brief(redis.take(1))).toEqual([values(4)]);
});

test('TX-29: a transaction does not delete what it could not return, in one cell or in two', () => {
  const { system, redis } = withLargeValue(4);
  const drain = () => redis.pipeline('MULTI', mget(40), 'DEL large', 'INCR z', 'EXEC').at(-1);
  expect(drain()).toEqual([expect.stringContaining('larger than'), expect.stringContaining('not executed'), 1]);

  ask(system, { kind: 'border', at: 'm' });
  system.universe.runFor(1_000);
  expect(drain()).toContain('Nothing was changed');
  expect(redis.pipeline('STRLEN large', 'GET z')).toEqual([valueBytes, '1']);
});
