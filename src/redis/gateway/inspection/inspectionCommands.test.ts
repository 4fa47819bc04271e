import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { ask, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';
import { newUser, rulesOfRole } from '../access/user.ts';
import { UserDirectory } from '../access/userDirectory.ts';

function clientsOfThreePeers() {
  const system = servingSystem(1);
  return [system, ...[0, 1, 2].map((peer) => simulatedRedis(system, peer))];
}

test('CLIENT LIST, UNBLOCK and KILL reach the clients of all peers', () => {
  const [system, first, second, third] = clientsOfThreePeers();
  const ids = [first, second, third].map((redis) => redis.call('CLIENT ID'));
  const listed = () => [...first.call('CLIENT LIST').matchAll(/^id=(\d+)/gm)].map(([, id]) => Number(id)).sort();
  expect(listed()).toEqual([...new Set(ids)].sort());

  second.send('BLPOP queue 0');
  system.universe.runFor(200);
  expect(first.call(`CLIENT LIST ID ${ids[1]}`)).toContain(' flags=b ');
  expect([first.call(`CLIENT UNBLOCK ${ids[1]}`), second.take(1)]).toEqual([1, [null]]);

  const [, address] = /laddr=(\S+)/.exec(third.call('CLIENT INFO'));
  expect(first.call(`CLIENT KILL LADDR ${address}`)).toBe(1);
  expect(listed()).toEqual(ids.slice(0, 2).sort());
});

test('MONITOR shows the commands of other peers for as long as it runs, each on one line', () => {
  const [system, monitor, other] = clientsOfThreePeers();
  expect(monitor.call('MONITOR')).toBe('OK');
  system.universe.runFor(12_000);

  other.pipeline(['SET', 'a', 'é"\r\n+x'], 'CONFIG GET save', 'MULTI', 'INCR no', 'DISCARD', 'MULTI', 'INCR n', 'EXEC');
  expect(monitor.take(6).map((line) => line.replace(/^\d+\.\d{6} \[0 \S+\] /, ''))).toEqual([
    '"SET" "a" "\\xc3\\xa9\\"\\r\\n+x"',
    ...['"MULTI"', '"DISCARD"', '"MULTI"', '"INCR" "n"', '"EXEC"'],
  ]);

  other.call(['EVAL', 'return redis.call("incr", "n")', 0]);
  expect(monitor.take(2)).toContainEqual(expect.stringContaining('[0 lua] "incr" "n"'));
});

test('SLOWLOG has the newest slow commands of all peers, shortened, without the wait of a blocked client', () => {
  const [, first, second] = clientsOfThreePeers();
  first.call('CONFIG SET slowlog-log-slower-than 500000 slowlog-max-len 2');
  second.call('BLPOP queue 1');
  expect(first.pipeline('SLOWLOG LEN', 'CONFIG SET slowlog-log-slower-than 1')).toEqual([0, 'OK']);

  second.pipeline('CLIENT SETNAME worker', 'SET a 1', `SET b ${'x'.repeat(130)}`, `RPUSH c${' 1'.repeat(40)}`, 'PING');
  const [newest, older, ...rest] = first.call('SLOWLOG GET -1');
  expect([newest[3].at(-1), newest[5], rest]).toEqual(['... (11 more arguments)', 'worker', []]);
  expect(older[3]).toEqual(['SET', 'b', `${'x'.repeat(128)}... (2 more bytes)`]);
  expect(first.pipeline('SLOWLOG RESET', 'SLOWLOG LEN')).toEqual(['OK', 0]);
});

test('MONITOR leaves out the runs in which a script over several cells finds its keys', () => {
  const [system, monitor, other] = clientsOfThreePeers();
  ask(system, { kind: 'border', at: 'm' });
  other.call('MSET a 1 z 1');
  monitor.call('MONITOR');

  other.call(['EVAL', "if not redis.call('get', 'z') then redis.call('del', 'a') end", 1, 'a']);
  other.call('PING');
  expect(monitor.take(3).map((line) => line.split('"')[1])).toEqual(['EVAL', 'get', 'PING']);
});

test('a pipeline of cheap commands that waits for the network does not fill SLOWLOG', () => {
  const [system, redis] = clientsOfThreePeers();
  system.universe.network.setConditions({ latencyMs: 20 });
  redis.pipeline(...Array(300).fill('DEL a'));
  expect(redis.call('SLOWLOG LEN')).toSatisfy((length) => length > 0 && length < 15);
});

test('INFO has the fields that dashboards read', () => {
  const [system, redis, other] = clientsOfThreePeers();
  const field = (client, name) => new RegExp(`^${name}:(.*)`, 'm').exec(client.call('INFO'))[1];
  simulatedRedis(system).call('SUBSCRIBE news');
  redis.pipeline(...Array(500).fill('PING'));

  expect(Number(field(redis, 'instantaneous_ops_per_sec'))).toBeGreaterThan(250);
  expect(['pubsub_channels', 'evicted_keys', 'maxmemory_human'].map((name) => field(redis, name))).toEqual([
    '1',
    '0',
    '0B',
  ]);
  expect(field(redis, 'run_id')).not.toBe(field(other, 'run_id'));

  system.universe.runFor(3_000);
  expect(Number(field(redis, 'instantaneous_ops_per_sec'))).toBeLessThan(2);
});

/** Returns the client of an administrator, and a function that adds a user and logs in. A client sends lines. */
function gatewayWithUsers() {
  const hash = (text) => createHash('sha256').update(text).digest('hex');
  const all = { isOn: true, commands: ['+@all'], keys: ['*'], channels: ['*'], passwords: [hash('SECRET')] };
  const gateway = new TestGateway(undefined, new UserDirectory(hash, { ...newUser('selfman'), ...all })).upgrade();
  const logIn = (name) => {
    const client = gateway.connect();
    const say = (...lines) => {
      for (const line of lines) client.send(`${line}\r\n`);
      return client.replies();
    };
    expect(say(`AUTH ${name} SECRET`)).toBe('+OK\r\n');
    return say;
  };

  const admin = logIn('selfman');
  const add = (name, rules) => {
    admin(`ACL SETUSER ${name} on >SECRET ${rules}`);
    return logIn(name);
  };
  return { admin, add };
}

test('MONITOR and SLOWLOG show no password, and nothing of keys or channels that the user may not use', () => {
  const { admin, add } = gatewayWithUsers();
  const monitor = add('shop', '~shop:* +@all');
  const reader = add('shop', '');
  const fullMonitor = add('all', '~* &* +@all');
  admin('CONFIG SET slowlog-log-slower-than 0');
  for (const client of [monitor, fullMonitor]) client('MONITOR');

  admin('SET shop:a visible', 'SET bank HIDDEN', 'MSET shop:b 1 bank HIDDEN', 'PUBLISH news HIDDEN', 'KEYS HIDDEN*');
  admin('EVAL return 1 shop:a HIDDEN', 'ZUNION 2 shop:z HIDDEN', 'HELLO 2 AUTH selfman SECRET');
  admin('CONFIG SET requirepass SECRET');
  add('late', '');
  for (const seen of [monitor(), reader('SLOWLOG GET -1')])
    expect(seen.match(/visible|HIDDEN|SECRET/g)).toEqual(['visible']);
  for (const seen of [fullMonitor(), admin('SLOWLOG GET -1')])
    expect(seen.match(/HIDDEN|SECRET/g)).toEqual(Array(6).fill('HIDDEN'));

  admin('ACL SETUSER shop -monitor', 'SET shop:a 2');
  expect(monitor()).toBe('');
});

test('a user with the role write lists and unblocks its own clients, and no others', () => {
  const { admin, add } = gatewayWithUsers();
  const rules = `~* ${rulesOfRole.write.join(' ')}`;
  const [queue, worker, stranger] = ['shop', 'shop', 'bank'].map((name) => add(name, rules));
  const ids = [worker, stranger].map((client) => Number(client('CLIENT ID', 'BLPOP jobs 0').slice(1)));

  expect(queue('CLIENT LIST').match(/user=\w+/g)).toEqual(['user=shop', 'user=shop']);
  expect(admin('CLIENT LIST').match(/user=\w+/g)).toHaveLength(4);
  expect(queue(...ids.map((id) => `CLIENT UNBLOCK ${id}`))).toBe(':1\r\n:0\r\n');

  admin('ACL SETUSER shop -client|list');
  expect(queue('CLIENT LIST')).toContain('NOPERM');
});
