import { expect, test } from 'vitest';
import { type TestClient, TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';

/** The reply to each line. The client is the first one, and ids in lines and lists count from 1. */
function each(client: TestClient, ...lines: string[]): string[] {
  client.send('CLIENT ID\r\n');
  const offset = Number(client.replies().slice(1)) - 1;
  return lines.map((line) => {
    client.send(`${line.replace(/(?<= )\d+(?= |$)/g, (id) => String(Number(id) + offset))}\r\n`);
    return client.replies().replace(/(?<=^id=)\d+/gm, (id) => String(Number(id) - offset));
  });
}

function idsIn(list: string): string[] {
  return [...list.matchAll(/^id=(\d+) /gm)].map(([, id]) => id!);
}

test('CLIENT LIST returns the selected clients', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  gateway.connect();
  gateway.connect();
  const lists = each(
    client,
    'CLIENT LIST',
    'CLIENT LIST ID 3 1 99',
    'CLIENT LIST TYPE normal',
    'CLIENT LIST TYPE pubsub',
  );
  expect(lists.map(idsIn)).toEqual([['1', '2', '3'], ['1', '3'], ['1', '2', '3'], []]);
  expect(each(client, 'CLIENT LIST ID x', 'CLIENT LIST ID', 'CLIENT LIST TYPE odd', 'CLIENT LIST ODD')).toEqual([
    '-ERR Invalid client ID\r\n',
    '-ERR syntax error\r\n',
    "-ERR Unknown client type 'odd'\r\n",
    '-ERR syntax error\r\n',
  ]);
});

test('CLIENT KILL closes the clients that match all filters, and the calling one only with SKIPME no', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  const other = gateway.connect();
  const third = gateway.connect();
  expect(
    each(client, 'CLIENT KILL ID 2 ADDR 127.0.0.1:40003', 'CLIENT KILL ID 2 TYPE normal', 'CLIENT KILL ID 1'),
  ).toEqual([':0\r\n', ':1\r\n', ':0\r\n']);
  expect([client, other, third].map(({ isClosed }) => isClosed)).toEqual([false, true, false]);
  expect(each(client, 'CLIENT KILL 127.0.0.1:40003', 'CLIENT KILL 127.0.0.1:40003')).toEqual([
    '+OK\r\n',
    '-ERR No such client\r\n',
  ]);
  expect(each(client, 'CLIENT KILL ID x', 'CLIENT KILL ID 1 SKIPME', 'CLIENT KILL USER ada')).toEqual([
    '-ERR client-id should be greater than 0\r\n',
    '-ERR syntax error\r\n',
    "-ERR No such user 'ada'\r\n",
  ]);
  expect(each(client, 'CLIENT KILL USER default SKIPME no')).toEqual([':1\r\n']);
  expect(client.isClosed).toBe(true);
});

test('CLIENT UNBLOCK unblocks another client', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  const waiter = gateway.connect();
  waiter.send('BLPOP queue 0\r\n');
  client.send('INFO clients\r\n');
  expect(client.replies()).toContain('blocked_clients:1\r\n');
  expect(each(client, 'CLIENT UNBLOCK 2', 'CLIENT UNBLOCK 2')).toEqual([':1\r\n', ':0\r\n']);
  expect(waiter.replies()).toBe('*-1\r\n');
  waiter.send('BLMOVE queue other LEFT LEFT 0\r\n');
  expect(each(client, 'CLIENT UNBLOCK 2 ERROR')).toEqual([':1\r\n']);
  expect(waiter.replies()).toBe('-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n');
  expect(each(client, 'CLIENT UNBLOCK x', 'CLIENT UNBLOCK 2 ODD')).toEqual([
    '-ERR value is not an integer or out of range\r\n',
    '-ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR\r\n',
  ]);
});

test('a client that gets an element while it is being unblocked keeps it', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  const waiter = gateway.connect();
  const giver = gateway.connect();
  waiter.send('BLPOP queue 0\r\n');
  gateway.pass(1_000);
  gateway.isHolding = true;
  giver.send('RPUSH queue a\r\n');
  gateway.release(0);
  expect(each(client, 'CLIENT UNBLOCK 2 ERROR')).toEqual([':1\r\n']);
  while (gateway.heldCalls > 0) gateway.release(0);
  expect(waiter.replies()).toBe('*2\r\n$5\r\nqueue\r\n$1\r\na\r\n');
});
