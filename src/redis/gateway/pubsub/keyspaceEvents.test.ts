import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { ask, problems, put, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';
import { newUser } from '../access/user.ts';
import { UserDirectory } from '../access/userDirectory.ts';

test('a subscriber hears of writes through any peer, in any cell and database, by their names in Redis', () => {
  const system = servingSystem(1);
  const writer = simulatedRedis(system, 1);
  const subscriber = simulatedRedis(system, 2);
  subscriber.call('PSUBSCRIBE __keyevent@*');
  expect(writer.pipeline('CONFIG SET notify-keyspace-events EA', 'CONFIG GET notify*')[1][1]).toBe('AE');
  const heard = (count) => subscriber.take(count).map(([, , channel, key]) => `${channel.slice(11)} ${key}`);
  writer.pipeline('RPUSH l a', 'LPOP l', ['EVAL', "redis.call('hset', 'h', 1, 2) redis.call('rename', 'h', 'i')", 0]);
  expect(heard(6)).toEqual([
    '0__:rpush l',
    '0__:lpop l',
    '0__:del l',
    '0__:hset h',
    '0__:rename_from h',
    '0__:rename_to i',
  ]);
  writer.pipeline('RPUSH l a b', 'RPOPLPUSH l l', 'RPOPLPUSH l m', 'RENAME l m');
  writer.pipeline('XADD x MAXLEN 1 * f v', 'XADD x MAXLEN 1 * f v');
  expect(heard(10).join().replaceAll('0__:', '')).toBe(
    'rpush l,lpush l,rpop l,lpush m,rpop l,rename_from l,rename_to m,xadd x,xadd x,xtrim x',
  );
  writer.pipeline('SELECT 2', 'SET k v PX 50');
  expect(heard(3)).toEqual(['2__:set k', '2__:expire k', '2__:expired k']);
  writer.pipeline('CONFIG SET notify-keyspace-events E$', 'SADD s 1');
  ask(system, put('typed', 'v'));
  expect(heard(1)).toEqual(['0__:set typed']);
  expect(problems(system)).toEqual([]);
});

test('a new consumer is reported once, whichever command creates it', () => {
  const system = servingSystem(1);
  const writer = simulatedRedis(system, 1);
  const subscriber = simulatedRedis(system, 2);
  subscriber.call('SUBSCRIBE __keyspace@0__:s');
  writer.pipeline('CONFIG SET notify-keyspace-events Kt', 'XGROUP CREATE s g 0 MKSTREAM', 'XADD s 1 f v');
  for (const command of ['XGROUP CREATECONSUMER s g a', 'XREADGROUP GROUP g b STREAMS s >', 'XCLAIM s g c 0 1'])
    writer.pipeline(command, command);
  writer.call('XDEL s 1');
  const created = Array(3).fill('xgroup-createconsumer');
  expect(subscriber.take(6).map(([, , name]) => name)).toEqual(['xgroup-create', 'xadd', ...created, 'xdel']);
});

test('a user hears only of its own keys, and a store of those in it', () => {
  const hash = (text) => createHash('sha256').update(text).digest('hex');
  const all = { isOn: true, commands: ['+@all'], keys: ['*'], channels: ['*'], passwords: [hash('root')] };
  const users = new UserDirectory(hash, { ...newUser('selfman'), ...all });
  const gateway = new TestGateway(undefined, users, { accepts: (user) => user === 'shop.data' }).upgrade();
  const admin = gateway.connect();
  const app = gateway.connect();
  const store = gateway.connect();
  admin.send(
    'AUTH selfman root\r\nACL SETUSER app on nopass ~app:* &* +@all\r\nCONFIG SET notify-keyspace-events E$\r\n',
  );
  app.send('AUTH app x\r\nSUBSCRIBE __keyevent@0__:set\r\n');
  store.send('AUTH shop.data x\r\nSUBSCRIBE __keyevent@0__:set\r\n');
  admin.send('MSET other 1 app:a 1 selfman:store:shop.data:own 1 selfman:store:blog.data:theirs 1\r\n');
  const keysOf = (client) =>
    [...client.replies().matchAll(/message\r\n\S+\r\n\S+\r\n\S+\r\n(\S+)/g)].map(([, key]) => key);
  expect([keysOf(app), keysOf(store)]).toEqual([['app:a'], ['own']]);
});
