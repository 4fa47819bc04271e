import { expect, test } from 'vitest';
import { ask, problems, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';

const times = (count, make) => Array.from({ length: count }, (_, i) => make(i)).flat();

/** Cells for the keys `a…`, `m…` and `z…`. `connect` returns a client whose window is open and whose peer knows them. */
function threeCells(seed = 1) {
  const system = servingSystem(seed);
  for (const at of ['m', 'z']) ask(system, { kind: 'border', at });
  system.universe.runFor(1_000);

  const connect = (peer = 0) => {
    const redis = simulatedRedis(system, peer);
    redis.pipeline(...times(100, () => 'GET a'), 'DEL a', 'DEL m', 'DEL z');
    return redis;
  };
  const virtualMs = (act) => {
    const { nowMs } = system;
    act();
    return system.nowMs - nowMs;
  };
  return { system, connect, virtualMs };
}

test('pipelines over three cells take a few round trips, whether they write, read or do both', () => {
  const { system, connect, virtualMs } = threeCells();
  const redis = connect();
  for (const commands of [
    ['INCR a', 'RPUSH m x', 'SADD z x'],
    ['GET a', 'LLEN m', 'GET zMissing'],
    ['INCR a', 'LLEN m', 'MSET a1 1 z1 1'],
    ['MULTI', 'INCR a', 'INCR z1', 'EXEC'],
  ]) {
    const onceMs = virtualMs(() => times(4, () => commands.map(redis.call)));
    expect(virtualMs(() => redis.pipeline(...times(30, () => commands)))).toBeLessThan(onceMs);
  }

  expect(redis.pipeline('GET a', 'LLEN m', 'GET z1')).toEqual(['102', 34, '35']);
  expect(problems(system)).toEqual([]);
});

test('TX-8: DBSIZE sees the writes of a run as soon as they are answered, through any peer', () => {
  const { connect } = threeCells();
  const [redis, other] = [0, 1].map(connect);
  const keys = ['a', 'm', 'z', 'b', 'n', 'zz'];
  expect(redis.pipeline(...keys.map((key) => `SET ${key} 1`), 'DBSIZE').at(-1)).toBe(6);

  redis.pipeline(...keys.map((key) => `DEL ${key}`));
  expect(other.call('DBSIZE')).toBe(0);
});

test('TX-8: DBSIZE sees an answered transaction, and does not wait for later ones', () => {
  const { system, connect, virtualMs } = threeCells();
  const [redis, other] = [0, 1].map(connect);
  redis.call('MSET a 1 m 1 z 1');
  expect(other.call('DBSIZE')).toBe(3);

  const write = (name) => {
    const keys = ['a', 'z'].map((cell) => cell + name);
    system.ask({ kind: 'delete', keys }, 4_000, () => write(name));
  };
  for (const name of '12345678') write(name);
  system.universe.runFor(50);
  expect(virtualMs(() => expect(other.call('DBSIZE')).toBe(3))).toBeLessThan(500);
});

test('TX-27: the error of one command undoes no other', () => {
  const redis = threeCells().connect();
  const error = expect.stringMatching(/^-/);
  expect(redis.pipeline('SET a x', 'INCR m', 'INCR a', 'LPUSH m 1', 'INCR z', 'GET a')).toEqual([
    'OK',
    1,
    error,
    error,
    1,
    'x',
  ]);
  expect(redis.pipeline('INCR m', 'INCR z', `INCR ${'a'.repeat(70_000)}`, 'INCR m', 'INCR z')).toEqual([
    2,
    2,
    error,
    3,
    3,
  ]);
});

test('TX-27: replies may be larger together than one reply may be', () => {
  const { connect } = threeCells();
  connect().call('SETRANGE aLarge 3199999 x');
  for (const other of ['INCR z', 'EXISTS z']) {
    const replies = connect().pipeline(...times(4, () => [other, 'GET aLarge']));
    expect(replies.filter((reply) => reply.length === 3_200_000)).toHaveLength(4);
  }
});

test('TX-27: keyspace notifications name each command', () => {
  const { system, connect } = threeCells();
  const subscriber = connect(1);
  subscriber.pipeline('CONFIG SET notify-keyspace-events KA', 'SUBSCRIBE __keyspace@0__:m');
  system.universe.runFor(500);

  const redis = connect();
  const commands = ['INCR m', 'DEL m', 'RPUSH m x', 'LPOP m', 'SET m 1 PX 1'];
  redis.pipeline(...commands.flatMap((command) => [command, 'INCR z']));
  const events = subscriber.take(8).map(([, , event]) => event);
  expect(events).toEqual(['incrby', 'del', 'rpush', 'lpop', 'del', 'set', 'expire', 'expired']);
});

test('TX-26: a blocked client gets its element before a later command of the pipeline', () => {
  const { system, connect } = threeCells();
  const blocked = connect(1);
  blocked.send('BLPOP mQueue 0');
  system.universe.runFor(200);

  expect(connect().pipeline('RPUSH mQueue x', 'INCR a', 'LPOP mQueue', 'INCR z')).toEqual([1, 1, null, 1]);
  expect(blocked.take(1)).toEqual([['mQueue', 'x']]);
});

test('a reserved key delays only the connection that writes it', () => {
  const { system, connect, virtualMs } = threeCells();
  const stuck = connect();
  const other = connect();
  ask(system, { kind: 'reserve', key: 'mTaken', holder: 'h', label: 'h', isExclusive: true, leaseMs: 2_000 });

  stuck.send(...times(9, () => ['INCR a', 'INCR mTaken', 'INCR z']));
  expect(virtualMs(() => other.pipeline(...times(9, () => ['INCR a', 'INCR m', 'INCR z'])))).toBeLessThan(1_000);
  expect(stuck.take(27).slice(-3)).toEqual([18, 9, 18]);
});

test('runs that follow each other without a gap let a single write of their key through', () => {
  const { system, connect, virtualMs } = threeCells();
  const single = connect(1);
  const busy = [connect(), connect()];
  let isDone = false;
  const feed = () => {
    for (const redis of busy) redis.send('INCR a', 'INCR z', 'INCR a', 'INCR z');
    if (!isDone) system.after(1, feed);
  };
  feed();
  system.universe.runFor(30);

  expect(virtualMs(() => expect(single.call('INCR a')).toBeGreaterThan(0))).toBeLessThan(500);
  isDone = true;
});

test('a deep pipeline goes on in order, without an error, while its cell splits', () => {
  const system = servingSystem(1);
  const redis = simulatedRedis(system, 1);
  redis.pipeline(...times(300, () => 'GET a'));

  system.ask({ kind: 'border', at: 'm' }, 5_000, () => {});
  redis.send(...times(600, () => ['INCR a', 'INCR z', 'GET a']));
  expect(redis.take(1_800)).toEqual(times(600, (i) => [i + 1, i + 1, String(i + 1)]));
  expect(system.cells).toBe(2);
});

test('TX-28: a key that is missing twice counts as changed if it may have existed in between', () => {
  const system = servingSystem(1);
  const redis = simulatedRedis(system);
  const keys = ['kept', 'brief'];
  redis.pipeline('SET kept 1', 'SET old 1');
  const { answer } = ask(system, {
    kind: 'transaction',
    checks: [],
    ranges: [],
    commands: [{ kind: 'versions', keys }],
  });
  const check = { kind: 'countUnchanged', keys, versions: answer.answers[0].versions, since: answer.version };

  const counts = [['SET new 1', 'DEL old'], ['SET brief 1', 'DEL brief'], ['SET kept 1']].map((commands) => {
    redis.pipeline(...commands);
    return ask(system, check).answer.value;
  });
  expect(counts).toEqual([2, 1, 0]);
});
