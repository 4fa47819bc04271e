import { expect, test } from 'vitest';
import { TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';

function configGet(...patterns: string[]): string {
  const client = new TestGateway().connect();
  client.send(`CONFIG GET ${patterns.join(' ')}\r\n`);
  return client.replies();
}

test('CONFIG GET returns each setting once, in a fixed order, however many patterns match it', () => {
  expect(configGet('SAVE', 'data*', '[r-s]ave', 'nothing')).toBe(
    '*4\r\n$9\r\ndatabases\r\n$2\r\n16\r\n$4\r\nsave\r\n$0\r\n\r\n',
  );
});

test('a program may set lua-time-limit, which stays off', () => {
  const client = new TestGateway().connect();
  client.send('CONFIG SET lua-time-limit 60000 busy-reply-threshold 60000\r\nCONFIG GET lua*\r\n');
  expect(client.replies()).toBe('+OK\r\n*2\r\n$14\r\nlua-time-limit\r\n$1\r\n0\r\n');
});

test('the total length of the patterns of one CONFIG GET is limited', () => {
  const pattern = '[a]'.repeat(1_000);
  expect(configGet(...Array<string>(5).fill(pattern))).toBe('*0\r\n');
  expect(configGet(...Array<string>(6).fill(pattern))).toBe('-ERR patterns are longer than 16384 bytes in total\r\n');
});

test('CONFIG RESETSTAT resets the statistics of INFO, and leaves the counters of metrics', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  client.send('PING\r\nNONSENSE\r\nCONFIG RESETSTAT\r\n');
  client.replies();
  client.send('INFO stats\r\n');
  expect(client.replies()).toMatch(/connections_received:0\r\ntotal_commands_processed:1\r\n[\s\S]*error_replies:0/);
  expect(gateway.figures.commands).toBe(4);
});

test('INFO counts the calls and errors of each command, and the hits of GET', () => {
  const client = new TestGateway().connect();
  client.send('SET a 1\r\nMGET a b\r\nGET b\r\nGET\r\nLPOP a\r\nINFO commandstats errorstats stats\r\n');
  const info = client.replies();
  expect(info).toMatch(
    /cmdstat_get:calls=1,.*rejected_calls=1,failed_calls=0\r\ncmdstat_lpop:calls=1,.*failed_calls=1/,
  );
  expect(info).toContain('total_error_replies:2\r\nkeyspace_hits:1\r\nkeyspace_misses:2');
  expect(info).toContain('errorstat_ERR:count=1\r\nerrorstat_WRONGTYPE:count=1');
});

test('CLIENT PAUSE holds writes until its time has passed or it is ended, and keeps the order of a client', () => {
  const gateway = new TestGateway();
  const admin = gateway.connect();
  const client = gateway.connect();
  admin.send('CLIENT PAUSE 500 WRITE\r\n');
  client.send('GET a\r\nSET a 1\r\nGET a\r\n');
  gateway.pass(400);
  expect(client.replies()).toBe('$-1\r\n');
  gateway.pass(200);
  expect(client.replies()).toBe('+OK\r\n$1\r\n1\r\n');
  admin.send('CLIENT PAUSE 60000\r\n');
  client.send('PING\r\n');
  expect(client.replies()).toBe('');
  admin.send('CLIENT UNPAUSE\r\n');
  expect(client.replies()).toBe('+PONG\r\n');
});
