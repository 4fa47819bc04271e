import { describe, expect, test } from 'vitest';
import { type TestClient, TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';

function open(): { gateway: TestGateway; client: TestClient } {
  const gateway = new TestGateway();
  return { gateway, client: gateway.connect() };
}

/** Returns the reply to each line. */
function each(client: TestClient, ...lines: string[]): string[] {
  return lines.map((line) => {
    client.send(`${line}\r\n`);
    return client.replies();
  });
}

describe('CLIENT REPLY', () => {
  test('OFF suppresses all replies, errors too, until ON', () => {
    const { client } = open();
    expect(each(client, 'CLIENT REPLY OFF', 'SET k v', 'FOO', 'GET', 'CLIENT REPLY SKIP', 'GET k')).toEqual(
      Array(6).fill(''),
    );
    expect(each(client, 'CLIENT REPLY ON', 'GET k')).toEqual(['+OK\r\n', '$1\r\nv\r\n']);
    expect(each(client, 'CLIENT REPLY OFF', 'RESET', 'PING')).toEqual(['', '+RESET\r\n', '+PONG\r\n']);
    expect(each(client, 'CLIENT REPLY PERHAPS')).toEqual(['-ERR syntax error\r\n']);
  });

  test('SKIP suppresses only the next reply', () => {
    const { client } = open();
    expect(each(client, 'CLIENT REPLY SKIP', 'FOO', 'PING')).toEqual(['', '', '+PONG\r\n']);
    expect(each(client, 'CLIENT REPLY SKIP', 'CLIENT REPLY ON', 'PING')).toEqual(['', '+OK\r\n', '+PONG\r\n']);
    expect(each(client, 'CLIENT REPLY SKIP', 'CLIENT REPLY SKIP', 'PING', 'PING')).toEqual(['', '', '', '+PONG\r\n']);
  });

  test('replies of pipelined commands are suppressed in request order, whatever order the store answers in', () => {
    const { gateway, client } = open();
    gateway.isHolding = true;
    client.send('SET a 1\r\nCLIENT REPLY SKIP\r\nGET a\r\nGET b\r\nCLIENT REPLY OFF\r\nGET a\r\n');
    for (const index of [3, 2, 1, 0]) gateway.release(index);
    expect(client.replies()).toBe('+OK\r\n$-1\r\n');
  });

  test('a transaction suppresses all its replies, or those after a CLIENT REPLY inside it', () => {
    const { client } = open();
    expect(each(client, 'CLIENT REPLY OFF', 'MULTI', 'INCR n', 'EXEC')).toEqual(Array(4).fill(''));
    expect(each(client, 'CLIENT REPLY ON', 'GET n')).toEqual(['+OK\r\n', '$1\r\n1\r\n']);
    expect(each(client, 'MULTI', 'INCR n', 'CLIENT REPLY OFF', 'INCR n', 'EXEC', 'PING').slice(3)).toEqual([
      '+QUEUED\r\n',
      '*3\r\n:2\r\n',
      '',
    ]);
  });

  test('a transaction that changes the connection waits for the replies before it', () => {
    const { gateway, client } = open();
    gateway.isHolding = true;
    client.send('GET a\r\nMULTI\r\nGET a\r\nCLIENT REPLY OFF\r\nEXEC\r\nPING\r\n');
    expect(gateway.heldCalls).toBe(1);
    gateway.release(0);
    gateway.release(0);
    expect(client.replies()).toBe('$-1\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n$-1\r\n');
  });
});

test('CLIENT TRACKING OFF succeeds, and ON is an error', () => {
  const { client } = open();
  expect(each(client, 'CLIENT TRACKING OFF', 'CLIENT GETREDIR', 'CLIENT TRACKING PERHAPS')).toEqual([
    '+OK\r\n',
    ':-1\r\n',
    '-ERR syntax error\r\n',
  ]);
  expect(each(client, 'CLIENT TRACKING ON BCAST')[0]).toMatch(/^-ERR CLIENT TRACKING is not supported/);
  expect(each(client, 'CLIENT TRACKINGINFO')).toEqual([
    '*6\r\n$5\r\nflags\r\n*1\r\n$3\r\noff\r\n$8\r\nredirect\r\n:-1\r\n$8\r\nprefixes\r\n*0\r\n',
  ]);
});
