import { expect, test } from 'vitest';
import { TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';
import { talkTo } from '../../../../../test/fixtures/store/redisTalk.ts';
import { newUser } from '../../access/user.ts';
import { UserDirectory } from '../../access/userDirectory.ts';

/** A client that may use all keys, and one that may use those of the patterns. */
function withPatterns(...keys: string[]) {
  const open = { isOn: true, isOpen: true, commands: ['+@all'] };
  const users = new UserDirectory((password) => password, { ...newUser('selfman'), ...open, keys: ['*'] });
  users.learn('app', { ...newUser('app'), ...open, keys });
  const gateway = new TestGateway(undefined, users).upgrade();
  const admin = talkTo(gateway);
  const app = talkTo(gateway);
  expect([admin('AUTH selfman any'), app('AUTH app any')]).toEqual(['+OK', '+OK']);
  return { admin, app };
}

const manyKeys = `MSET ${Array.from({ length: 3_000 }, (_, i) => `k${i} 1`).join(' ')}`;
const draw = (say: (line: string) => string, count: number): Set<string | undefined> =>
  new Set(Array.from({ length: count }, () => say('RANDOMKEY').split(' ')[1]));

test('SORT orders by other keys, and stores what GET names', () => {
  const say = talkTo(new TestGateway().upgrade());
  say('RPUSH l 10 2 1', 'MSET w1 3 w2 -1', 'HSET h2 f two');
  expect(say('SORT l DESC LIMIT 1 5', 'SORT_RO l ALPHA LIMIT 1 1')).toBe('*2 $1 2 $1 1 *1 $2 10');
  expect(say('SORT l BY w* GET h*->f GET # LIMIT 0 2 STORE l', 'LRANGE l 0 -1')).toBe(':4 *4 $3 two $1 2 $0  $2 10');
  expect(say('SORT l')).toBe("-ERR One or more scores can't be converted into double");
});

test('the patterns of SORT reach only keys that the user may use', () => {
  const { admin, app } = withPatterns('app:*');
  admin('RPUSH app:l 1', 'MSET secret1 x app:1 own');
  expect(app('SORT app:l GET app:*')).toBe('*1 $3 own');
  for (const option of ['BY', 'GET']) expect(app(`SORT app:l ${option} secret*`)).toMatch(/^-ERR .* ACL permissions/);
  expect(app('SORT app:l STORE other')).toMatch(/^-NOPERM/);
});

test('SORT and LCS refuse work beyond their limits', () => {
  const say = talkTo(new TestGateway().upgrade());
  say('SETRANGE v1 100000 x', `RPUSH l${' 1'.repeat(200)}`);
  expect(say('SORT l LIMIT 0 100 GET v* GET v*')).toMatch(/^-ERR the values of the GET option/);
  expect(say('LCS v1 v1')).toMatch(/^-ERR Insufficient memory/);
  expect(say('MSET a selfman b salesman', 'LCS a b', 'LCS a none LEN')).toMatch(/^\+OK \$5 slman :0$/);
});

test('RANDOMKEY returns each key of a small database, and reads little of a large one', () => {
  const gateway = new TestGateway().upgrade();
  const say = talkTo(gateway);
  say(manyKeys);
  const before = gateway.calls.length;
  expect(draw(say, 100).size).toBeGreaterThan(80);
  expect(gateway.calls.length - before).toBeLessThan(800);
  expect(say('SELECT 1', 'RANDOMKEY', 'MSET a 1 ab 1 z 1')).toBe('+OK $-1 +OK');
  expect(draw(say, 50)).toEqual(new Set(['a', 'ab', 'z']));
  expect(say('DEL a ab', 'MULTI', 'RANDOMKEY', 'EXEC')).toMatch(/\*1 \$1 z$/);
});

test('RANDOMKEY finds the few keys that a user may use', () => {
  const { admin, app } = withPatterns('app:*', '*:public');
  admin(manyKeys);
  expect(app('RANDOMKEY')).toBe('$-1');
  admin('MSET app:1 1 k77:public 1');
  expect(draw(app, 20)).toEqual(new Set(['app:1', 'k77:public']));
});

test('OBJECT and MEMORY USAGE describe a key', () => {
  const say = talkTo(new TestGateway().upgrade());
  say('SELECT 2', 'SET n 12', `RPUSH l ${'x'.repeat(5_000)}`);
  expect(say('OBJECT ENCODING n', 'OBJECT ENCODING l', 'OBJECT REFCOUNT l')).toBe('$3 int $9 quicklist :1');
  expect(say('OBJECT IDLETIME n', 'OBJECT IDLETIME none', 'MEMORY USAGE none')).toBe(':0 $-1 $-1');
  expect(say('MEMORY USAGE l SAMPLES 0')).toMatch(/^:50\d\d$/);
});
