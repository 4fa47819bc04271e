import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type TestClient, TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { deafMsMax, outputBytesMax, pauseBytes, requestsMax } from '../limits.ts';

function open(): { gateway: TestGateway; client: TestClient } {
  const gateway = new TestGateway();
  return { gateway, client: gateway.connect() };
}

test('pipelined commands go to the store together, and are answered in order', () => {
  const { gateway, client } = open();
  gateway.isHolding = true;
  client.send('SET a 1\r\nINCR a\r\nGET b\r\nSET c 2\r\n');
  expect(gateway.heldCalls).toBe(4);
  gateway.release(0);
  expect(client.replies()).toBe('+OK\r\n');
  gateway.release(2);
  gateway.release(1);
  expect(client.replies()).toBe('');
  gateway.release(0);
  expect(client.replies()).toBe(':2\r\n$-1\r\n+OK\r\n');
});

test('commands sent before the client ended its side are executed and answered, then the connection closes', () => {
  const { gateway, client } = open();
  const puts = Array.from({ length: 3 * requestsMax }, (_, i) => `SET k${i} v\r\n`).join('');
  gateway.isHolding = true;
  client.send(`${puts}DBSIZE\r\nhalf a li`);
  gateway.end(1);
  while (gateway.heldCalls > 0) {
    expect(client.isClosed).toBe(false);
    gateway.release(0);
  }
  expect(client.replies()).toBe(`${'+OK\r\n'.repeat(3 * requestsMax)}:${3 * requestsMax}\r\n`);
  expect(client.isClosed).toBe(true);
});

test('they are executed even if the client has disconnected and reads no reply', () => {
  const { gateway, client } = open();
  gateway.isHolding = true;
  client.send(Array.from({ length: 3 * requestsMax }, (_, i) => `SET k${i} v\r\n`).join(''));
  gateway.congest(1, 1);
  gateway.end(1);
  gateway.hangUp(1);
  while (gateway.heldCalls > 0) gateway.release(0);
  gateway.isHolding = false;
  const other = gateway.connect();
  other.send('DBSIZE\r\nCLIENT LIST\r\n');
  expect(other.replies()).toMatch(new RegExp(`^:${3 * requestsMax}\r\n.*:40002 [^\n]*\n\r\n$`, 's'));
  expect(gateway.figures.clients).toBe(1);
});

test('no other command of the client runs between the pages of a paged command', () => {
  const { gateway, client } = open();
  client.send('SET a 1\r\n');
  client.replies();
  gateway.isHolding = true;
  client.send('GET a\r\nKEYS *\r\nSET b 2\r\n');
  expect(gateway.heldCalls).toBe(1);
  gateway.release(0);
  expect(gateway.heldCalls).toBe(1);
  gateway.release(0);
  expect(client.replies()).toBe('$1\r\n1\r\n*1\r\n$1\r\na\r\n');
  expect(gateway.heldCalls).toBe(1);
});

test('replies are in request order, whatever order the store answers in', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(9), { maxLength: 30 }), (picks) => {
      const { gateway, client } = open();
      client.send('MSET k0 0 k1 1 k2 2 k3 3 k4 4 k5 5 k6 6 k7 7 k8 8 k9 9\r\n');
      client.replies();
      gateway.isHolding = true;
      client.send(picks.map((pick) => `GET k${pick}\r\n`).join(''));
      for (const pick of picks) gateway.release(pick % Math.max(1, gateway.heldCalls));
      expect(client.replies()).toBe(picks.map((pick) => `$1\r\n${pick}\r\n`).join(''));
    }),
  );
});

test('HELLO waits for the replies before it and holds back those after it', () => {
  const { gateway, client } = open();
  gateway.isHolding = true;
  client.send('GET a\r\nHELLO 3\r\nGET a\r\n');
  expect(gateway.heldCalls).toBe(1);
  gateway.release(0);
  expect(client.replies()).toMatch(/^\$-1\r\n%8\r\n/);
  gateway.release(0);
  expect(client.replies()).toBe('_\r\n');
});

test('a transaction after a refused WATCH does nothing, and the next one succeeds', () => {
  const { gateway, client } = open();
  gateway.loseNext = 'refuse';
  client.send('WATCH k\r\nMULTI\r\nSET k 1\r\nEXEC\r\nMULTI\r\nSET k 2\r\nEXEC\r\nGET k\r\n');
  expect(client.replies()).toMatch(
    /^-CLUSTERDOWN .*\r\n\+OK\r\n\+QUEUED\r\n-EXECABORT .*refused.*\r\n\+OK\r\n\+QUEUED\r\n\*1\r\n\+OK\r\n\$1\r\n2\r\n$/,
  );
});

test('WATCH completes before the next command starts', () => {
  const { gateway, client } = open();
  gateway.isHolding = true;
  client.send('WATCH k\r\nGET k\r\n');
  // For a missing key the gateway reads the version, then the position in the change feed, then the version again. Then
  // comes GET.
  for (let question = 0; question < 4; question++) {
    expect(gateway.heldCalls).toBe(1);
    gateway.release(0);
  }
  expect(client.replies()).toBe('+OK\r\n$-1\r\n');
});

test('a flood of requests is read up to a limit, the rest waits, and nothing is lost', () => {
  const { gateway, client } = open();
  client.send('INCR other\r\n'.repeat(requestsMax));
  client.replies();
  gateway.isHolding = true;
  const count = 20_000;
  client.send('INCR counter\r\n'.repeat(count));
  expect(gateway.heldCalls).toBe(requestsMax);
  expect(client.isPaused).toBe('INCR counter\r\n'.length * (count - requestsMax) > pauseBytes);
  gateway.isHolding = false;
  while (gateway.heldCalls > 0) gateway.release(0);
  expect(client.isPaused).toBe(false);
  const replies = client.replies().split('\r\n');
  expect(replies.length).toBe(count + 1);
  expect(replies.at(-2)).toBe(`:${count}`);
});

test('a client that reads too slowly is disconnected, and one that catches up gets everything', () => {
  const { gateway, client } = open();
  client.send('SET k v\r\n');
  gateway.congest(client.connection, 2_000_000);
  client.send('GET k\r\nGET k\r\n');
  expect(client.replies()).toBe('+OK\r\n');
  gateway.drain(client.connection);
  expect(client.replies()).toBe('$1\r\nv\r\n$1\r\nv\r\n');
  gateway.congest(client.connection, outputBytesMax + 1);
  expect(client.isClosed).toBe(true);
  expect(gateway.figures.clientsCut).toBe(1);
});

test('only a few large replies are requested from the store at a time', () => {
  const { gateway, client } = open();
  client.send('SETRANGE k 3999999 x\r\n');
  client.send('GET k\r\n'.repeat(10));
  client.replyBytes();
  gateway.isHolding = true;
  client.send('GET k\r\n'.repeat(20));
  expect(gateway.heldCalls).toBe(4);
  gateway.isHolding = false;
  while (gateway.heldCalls > 0) gateway.release(0);
  expect(client.replyBytes().length).toBeGreaterThan(20 * 4_000_000);
});

test('a client that had small replies before gets any number of large ones while it reads them', () => {
  const { gateway, client } = open();
  client.send('SETRANGE k 999999 x\r\n');
  client.send('GET none\r\n'.repeat(200));
  client.replyBytes();
  client.send('GET k\r\n'.repeat(100));
  gateway.pass(100);
  expect(client.isClosed).toBe(false);
  expect(client.replyBytes().length).toBe(100 * (1_000_000 + 12));
});

test('a client that stops reading large replies is disconnected after a while, and one that reads slowly is not', () => {
  const { gateway, client } = open();
  const slow = gateway.connect();
  client.send('SETRANGE k 999999 x\r\n');
  for (const one of [client, slow]) {
    one.send('GET none\r\n'.repeat(200));
    gateway.isHolding = true;
    one.send('GET k\r\n'.repeat(100));
    gateway.congest(one.connection, 1_000_000);
    gateway.isHolding = false;
    while (gateway.heldCalls > 0) gateway.release(0);
  }
  for (let i = 0; i < 4; i++) {
    gateway.pass(deafMsMax);
    gateway.drain(slow.connection);
    gateway.congest(slow.connection, 1_000_000);
  }
  expect([client.isClosed, slow.isClosed]).toEqual([true, false]);
});

test('large replies are limited even if the client suppressed them', () => {
  const { gateway, client } = open();
  client.send('SETRANGE k 3999999 x\r\nCLIENT REPLY OFF\r\n');
  client.send('GET k\r\n'.repeat(10));
  gateway.isHolding = true;
  client.send('GET k\r\n'.repeat(20));
  expect(gateway.heldCalls).toBe(4);
});

test('a client that disconnects while its commands are with the store causes no error', () => {
  const { gateway, client } = open();
  const other = gateway.connect();
  gateway.isHolding = true;
  client.send('SET k v\r\n');
  other.send('CLIENT KILL TYPE normal\r\n');
  expect(client.isClosed).toBe(true);
  gateway.release(0);
  expect(other.replies()).toBe(':1\r\n');
  expect(gateway.figures.clients).toBe(1);
});

test('a request that arrives one byte at a time is parsed like a whole one', () => {
  const { client } = open();
  const request = '*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$12\r\nhello\r\nworld\r\n*2\r\n$3\r\nget\r\n$1\r\nk\r\n';
  for (const byte of request) client.send(byte);
  expect(client.replies()).toBe('+OK\r\n$12\r\nhello\r\nworld\r\n');
});

test('memory for a large value grows only as its bytes arrive, and a value above the limit gets a clear error', () => {
  const { client } = open();
  client.send('*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$9000000\r\n');
  for (let sent = 0; sent < 9_000_000; sent += 60_000) client.send('x'.repeat(60_000));
  client.send('\r\nPING\r\n');
  expect(client.replies()).toBe('-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n+PONG\r\n');
  client.send('*1\r\n$17000000\r\n');
  expect(client.replies()).toBe('-ERR Protocol error: invalid bulk length\r\n');
});
