import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { ask, problems, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';
import { newUser } from '../access/user.ts';
import { UserDirectory } from '../access/userDirectory.ts';
import { transactionScriptsMax } from '../limits.ts';

const hash = (text) => createHash('sha256').update(text).digest('hex');
const increment = "local n = tonumber(redis.call('get', KEYS[1]) or 0) + 1 redis.call('set', KEYS[1], n) return n";
const noScript = '-NOSCRIPT No matching script. Please use EVAL.';

function said(client, line) {
  client.send(`${line}\r\n`);
  return client.replies().replaceAll('\r\n', ' ').trim();
}

test('scripts of many clients on one key see each other, in the order of each pipeline', () => {
  const system = servingSystem(1);
  const clients = [0, 1, 2, 0, 1, 2].map((peer) => simulatedRedis(system, peer));
  const round = [['EVAL', increment, 1, 'n'], ['EVAL', increment, 1, 'n'], 'INCR n'];
  for (const client of clients) client.send(...Array(10).fill(round).flat());
  const replies = clients.map((client) => client.take(30));
  for (const own of replies) expect(own).toEqual([...own].sort((a, b) => a - b));
  expect(new Set(replies.flat()).size).toBe(180);
  expect(clients[0].call('GET n')).toBe('180');
  expect(problems(system)).toEqual([]);
});

test('a script that one peer has loaded runs at all, until one flushes it', () => {
  const system = servingSystem(2);
  const a = simulatedRedis(system, 1);
  const b = simulatedRedis(system, 2);
  const sha = a.call(['SCRIPT', 'LOAD', increment]);
  expect(b.pipeline('MULTI', `EVALSHA ${sha} 1 n`, 'INCR n', 'EXEC', `SCRIPT EXISTS ${sha} x`).slice(3)).toEqual([
    [1, 2],
    [1, 0],
  ]);
  expect(a.call('SCRIPT FLUSH')).toBe('OK');
  expect(b.call(`EVALSHA ${sha} 1 n`)).toBe(noScript);
});

test('a script publishes once, after its commit, and not if a watched key has changed', () => {
  const system = servingSystem(3);
  const subscriber = simulatedRedis(system, 1);
  const client = simulatedRedis(system, 2);
  subscriber.call('SUBSCRIBE c');
  const publish = (text) => ['EVAL', "redis.call('set', 'k', 1) return redis.call('publish', 'c', ARGV[1])", 0, text];
  expect(client.pipeline('WATCH k', 'SET k 0', 'MULTI', publish('lost'), 'EXEC', publish('sent')).slice(4)).toEqual([
    null,
    1,
  ]);
  client.call('PUBLISH c end');
  expect(subscriber.take(2).map((message) => message[2])).toEqual(['sent', 'end']);
});

test('scripts on keys in several cells are atomic under contention, whether they name their keys or not', () => {
  const system = servingSystem(4);
  ask(system, { kind: 'border', at: 'm' });
  const clients = [0, 1, 2].map((peer) => simulatedRedis(system, peer));
  const move = `local n = redis.call('incr', 'a:count') redis.call('rpush', 'z:list', n)
    redis.call('lmove', 'z:list', 'a:list', 'left', 'right') return n`;
  const round = [['EVAL', move, 2, 'a:count', 'z:list'], ['EVAL', move, 0], 'INCRBY a:count 0'];
  for (const client of clients) client.send(...Array(5).fill(round).flat());
  for (const own of clients.map((client) => client.take(15))) expect(own).toEqual([...own].sort((a, b) => a - b));
  expect(clients[0].call('LRANGE a:list 0 -1')).toEqual(Array.from({ length: 30 }, (_, i) => String(i + 1)));
  const clear = "local keys = redis.call('keys', '*') redis.call('del', unpack(keys)) return keys";
  expect(clients[1].pipeline('SET z 1', ['EVAL', clear, 0], 'KEYS *')).toEqual(['OK', ['a:count', 'a:list', 'z'], []]);
  system.universe.runFor(500);
  expect([system.reserved(), problems(system)]).toEqual([0, []]);
});

test('a script that reaches a limit changes nothing, and one that fails keeps its earlier writes', () => {
  const client = new TestGateway().upgrade().connect();
  const after = (code) => said(client, `EVAL "redis.call('incr', 'n') ${code}" 0`);
  expect(after("local s = 'x' while true do s = s .. s end")).toMatch(/^-ERR /);
  expect(after("for i = 1, 20 do redis.call('set', i, string.rep('x', 2^20)) end")).toMatch(
    /^-ERR .*Nothing was changed/,
  );
  expect(said(client, 'DBSIZE')).toBe(':0');
  expect(after("redis.call('lpush', 'n', 1)")).toMatch(/^-WRONGTYPE .* script: \w{40}, on @user_script:1/);
  expect(said(client, 'GET n')).toBe('$1 1');
  expect(said(client, `EVAL_RO "redis.call('del', 'n')" 0`)).toMatch(/^-ERR Write commands are not allowed/);
});

test('a script has the permissions of its user', () => {
  const all = { isOn: true, commands: ['+@all'], keys: ['*'], channels: ['*'], passwords: [hash('root')] };
  const gateway = new TestGateway(undefined, new UserDirectory(hash, { ...newUser('selfman'), ...all })).upgrade();
  const admin = gateway.connect();
  const app = gateway.connect();
  for (const line of ['AUTH selfman root', 'SET other 1', 'ACL SETUSER app on nopass ~app:* &app +@all -del'])
    said(admin, line);
  said(app, 'AUTH app any');
  const call = (words) => said(app, `EVAL "return redis.call(unpack(ARGV))" 0 ${words}`);
  expect([call('SET app:a 1'), call('KEYS *')]).toEqual(['+OK', '*1 $5 app:a']);
  for (const words of [
    'GET other',
    'DEL app:a',
    'PUBLISH other x',
    'FLUSHALL',
    'FLUSHDB',
    'RENAME app:a other',
    'COPY other app:b DB 1',
  ])
    expect(call(words), words).toMatch(/^-ERR ACL failure in script/);
  for (const words of ['ACL SETUSER app ~*', 'SELFMAN RANGE a z', 'AUTH selfman root', 'EVAL return 0'])
    expect(call(words), words).toMatch(/^-ERR This Redis command is not allowed from script/);
  expect(said(app, 'EVAL return 1 other')).toMatch(/^-NOPERM/);
  expect(
    said(
      app,
      `EVAL "return {redis.acl_check_cmd('get', 'app:a') and 1 or 0, redis.acl_check_cmd('get', 'b') and 1 or 0}" 0`,
    ),
  ).toBe('*2 :1 :0');
  for (const words of ['PUBLISH other x', 'SORT app:a STORE other', 'XREAD STREAMS other 0'])
    expect(said(app, `EVAL "return redis.acl_check_cmd(unpack(ARGV))" 0 ${words}`), words).toBe('$-1');
  expect(said(admin, 'ACL DRYRUN app EVAL return 1 app:a')).toBe('+OK');
  for (const words of ['EVAL return 1 other', 'BITOP NOT app:a other', 'MOVE other 1'])
    expect(said(admin, `ACL DRYRUN app ${words}`), words).toContain("no permissions to access the 'other' key");
});

test('the scripts of a store, and the keys that they reach, are private to it', () => {
  const gateway = new TestGateway(undefined, undefined, { accepts: () => true }).upgrade();
  const everybody = gateway.connect();
  const shop = gateway.connect();
  const blog = gateway.connect();
  said(everybody, 'SET n 50');
  said(shop, 'AUTH shop.data x');
  said(blog, 'AUTH blog.data x');
  const sha = said(shop, `SCRIPT LOAD "${increment}"`).split(' ')[1];
  expect(said(blog, 'SCRIPT FLUSH')).toBe('+OK');
  expect([shop, blog, everybody].map((client) => said(client, `EVALSHA ${sha} 1 n`))).toEqual([
    ':1',
    noScript,
    noScript,
  ]);
  expect(said(shop, `EVAL "local keys = redis.call('keys', '*') redis.call('flushall') return keys" 0`)).toBe(
    '*1 $1 n',
  );
  expect(said(everybody, 'KEYS *')).toBe('*1 $1 n');
});

test('the outcome of a script whose reply was lost is that reply', () => {
  const gateway = new TestGateway().upgrade();
  const client = gateway.connect();
  gateway.loseNext = 'reply';
  const [, id] = /outcome of (\S+);/.exec(said(client, `EVAL "${increment}" 1 n`));
  expect(said(client, `SELFMAN OUTCOME ${id}`)).toBe('*2 $8 executed :1');
});

test('a transaction takes a limited number of different scripts, and a leader learns all of them', () => {
  const system = servingSystem(5);
  const evals = (numbers) => numbers.map((n) => ['EVAL', `return ${n}`, 0]);
  for (const peer of [0, 1]) {
    const numbers = [1, 2, 1, 3].map((n) => n + 10 * peer);
    const replies = simulatedRedis(system, peer).pipeline('MULTI', ...evals(numbers), 'EXEC');
    expect(replies.at(-1)).toEqual(numbers);
  }
  const lines = Array.from({ length: transactionScriptsMax + 1 }, (_, n) => `EVAL "return ${n}" 0`);
  expect(said(new TestGateway().upgrade().connect(), ['MULTI', ...lines, 'EXEC'].join('\r\n'))).toMatch(
    /QUEUED -ERR transaction too large.* different scripts -EXECABORT/,
  );
});

test('each script gets a later microsecond, which stands still during it (SCRIPT-6)', () => {
  const system = servingSystem(1);
  const client = simulatedRedis(system);
  const script = "local t = redis.call('time') assert(t[2] == redis.call('time')[2]) return t[1] * 1e6 + t[2]";

  const times = ['EVAL', 'EVAL_RO', 'EVAL'].flatMap((name) => client.pipeline(...Array(600).fill([name, script, 0])));

  expect(times).toEqual([...new Set(times.map(Number))].sort((a, b) => a - b));
  expect(problems(system)).toEqual([]);
});

test('a script may delete more missing keys than fit into an entry', () => {
  const system = servingSystem(1);
  const client = simulatedRedis(system);
  const script = "local n = 0 for i = 1, 15000 do n = n + redis.call('del', ARGV[1] .. i) end return n";
  const prefix = 'k'.repeat(900);

  const replies = client.pipeline(`SET ${prefix}9000 1`, ['EVAL', script, 0, prefix], `GET ${prefix}9000`);

  expect(replies).toEqual(['OK', 1, null]);
  expect(problems(system)).toEqual([]);
});
