import { expect, test } from 'vitest';
import { TestGateway } from '../../../test/fixtures/rigs/testGateway.ts';
import { admissionPolicy } from './limits.ts';

const busy = '-BUSY server overloaded, command not executed, try again later\r\n';

function bulk(word: string): string {
  return `$${word.length}\r\n${word}\r\n`;
}

/** A gateway that admits two commands at once, with a store so slow that a short queue would hold nothing. */
function openGateway(): TestGateway {
  const gateway = new TestGateway({
    ...admissionPolicy,
    callsInitial: 2,
    callsMin: 2,
    callsMax: 2,
    queueMs: 200,
    bulkClientsMax: -1,
  });
  gateway.isHolding = true;
  return gateway;
}

test('a command that has waited too long gets BUSY and never reaches the store', () => {
  const gateway = openGateway();
  const clients = Array.from({ length: 5 }, () => gateway.connect());
  for (const [i, client] of clients.entries()) client.send(`SET key:${i} x\r\n`);
  expect(gateway.heldCalls).toBe(2);
  gateway.pass(admissionPolicy.standingMs);
  expect(clients.map((client) => client.replies())).toEqual(['', '', '', '', '']);
  gateway.pass(admissionPolicy.standingWaitMs);
  expect(clients.map((client) => client.replies())).toEqual(['', '', busy, busy, busy]);
  expect(gateway.figures.busy).toBe(3);
  gateway.isHolding = false;
  gateway.release(0);
  gateway.release(0);
  expect(clients.map((client) => client.replies())).toEqual(['+OK\r\n', '+OK\r\n', '', '', '']);
  clients[4]!.send('EXISTS key:0 key:1 key:2 key:3 key:4\r\n');
  expect(clients[4]!.replies()).toBe(':2\r\n');
});

test('CLIENT REPLY suppresses consecutive refusals like other replies', () => {
  const gateway = openGateway();
  const first = gateway.connect();
  const second = gateway.connect();
  const skipping = gateway.connect();
  const silent = gateway.connect();
  for (const client of [first, second]) client.send('GET k\r\n');
  skipping.send('CLIENT REPLY SKIP\r\nGET a\r\nGET b\r\nGET c\r\n');
  silent.send('CLIENT REPLY OFF\r\nGET a\r\nGET b\r\n');
  gateway.pass(admissionPolicy.standingMs + admissionPolicy.standingWaitMs);
  expect(gateway.figures.busy).toBe(5);
  expect([skipping, silent].map((client) => client.replies())).toEqual([busy + busy, '']);
});

test('in a burst commands wait, and are executed in order when there is capacity', () => {
  const gateway = openGateway();
  const first = gateway.connect();
  const second = gateway.connect();
  first.send('APPEND k a\r\nAPPEND k b\r\nAPPEND k c\r\nGET k\r\n');
  second.send('APPEND l x\r\nGET l\r\n');
  while (gateway.heldCalls > 0) gateway.release(0);
  expect(first.replies()).toBe(':1\r\n:2\r\n:3\r\n$3\r\nabc\r\n');
  expect(second.replies()).toBe(':1\r\n$1\r\nx\r\n');
});

test('in a lasting overload the excess is refused at once, and clients with few commands are served', () => {
  const gateway = openGateway();
  const greedy = gateway.connect();
  const other = gateway.connect();
  const modest = gateway.connect();
  const flood = 'INCR greedy\r\n'.repeat(20);
  for (let i = 0; i < 100; i++) {
    for (const one of [greedy, other]) one.send(flood);
    gateway.pass(10);
    gateway.release(0);
  }
  const refused = gateway.figures.busy;
  modest.send('INCR modest\r\n');
  greedy.send(flood);
  expect(gateway.figures.busy).toBeGreaterThanOrEqual(refused + 20);
  for (let i = 0; i < 5; i++) gateway.release(0);
  expect(modest.replies()).toBe(':1\r\n');
  greedy.replies();
  while (gateway.heldCalls > 0) gateway.release(0);
  expect(greedy.replies()).toMatch(/^(:\d+\r\n)+$/);
});

test('in a flood each command gets one reply in its place, however the bytes are split', () => {
  const gateway = openGateway();
  const clients = [gateway.connect(), gateway.connect(), gateway.connect()];
  const long = 'x'.repeat(300);
  const words = [
    ['SET', 'a', '1'],
    ['SET', 'b', ''],
    ['SET', 'key', long],
    ['SET', 'k', '\r\n$1\r\n'],
    ['set', 'a', '2'],
  ];
  const commands = [
    ...words,
    ...words,
    ['GET', 'none'],
    ['SET', 'c', '3'],
    ['SET', 'd', '4', 'NX', 'GET'],
    ['ECHO', 'here'],
  ];
  const flood = commands.map((command) => `*${command.length}\r\n${command.map(bulk).join('')}`).join('');
  const rounds = 60;
  const sent = flood.repeat(rounds);
  for (let at = 0, length = 1; at < sent.length; at += length, length = (7 * length + 1) % 1_999) {
    for (const one of clients) one.send(sent.slice(at, at + length));
    gateway.pass(10);
    gateway.release(0);
  }
  while (gateway.heldCalls > 0) gateway.release(0);
  const answer = String.raw`(\+OK\r\n|\$-1\r\n|\$\d\r\n\d\r\n|-BUSY .*\r\n)`;
  const expected = new RegExp(`^(${answer}{${commands.length - 1}}\\$4\r\nhere\r\n){${rounds}}$`);
  for (const one of clients) expect(one.replies()).toMatch(expected);
  expect(gateway.figures.busy).toBeGreaterThan(rounds);
});

test('a transaction is refused as a whole, however large the overload', () => {
  const gateway = openGateway();
  const clients = [gateway.connect(), gateway.connect(), gateway.connect()];
  for (let i = 0; i < 100; i++) {
    for (const one of clients) one.send('MULTI\r\nINCR a\r\nINCR b\r\nEXEC\r\nINCR c\r\n'.repeat(3));
    gateway.pass(10);
    gateway.release(0);
  }
  while (gateway.heldCalls > 0) gateway.release(0);
  const replies = clients.map((client) => client.replies()).join('');
  expect(replies).toMatch(
    /^((\+OK\r\n(\+QUEUED\r\n){2}(\*2\r\n:(\d+)\r\n:\5\r\n|-BUSY .*\r\n))(:\d+\r\n|-BUSY .*\r\n))+$/,
  );
  expect(replies.split('+OK').length - 1).toBe(900);
  expect(gateway.figures.busy).toBeGreaterThan(900);
});

test('a refused transaction has no effect, and its connection works on', () => {
  const gateway = openGateway();
  const first = gateway.connect();
  const second = gateway.connect();
  first.send('GET a\r\nGET b\r\n');
  second.send('MULTI\r\nSET a 1\r\nSET b 2\r\nEXEC\r\nPING\r\n');
  gateway.pass(admissionPolicy.burstWaitMs + admissionPolicy.standingMs);
  expect(second.replies()).toBe(`+OK\r\n+QUEUED\r\n+QUEUED\r\n${busy}+PONG\r\n`);
  while (gateway.heldCalls > 0) gateway.release(0);
  second.send('EXISTS a b\r\n');
  gateway.release(0);
  expect(second.replies()).toBe(':0\r\n');
});

test('a client that disconnects while it waits is removed from the queue', () => {
  const gateway = openGateway();
  const first = gateway.connect();
  const gone = gateway.connect();
  const last = gateway.connect();
  first.send('GET a\r\nGET b\r\n');
  gone.send('SET gone 1\r\n');
  last.send('SET last 1\r\n');
  gateway.hangUp(gone.connection);
  while (gateway.heldCalls > 0) gateway.release(0);
  expect(last.replies()).toBe('+OK\r\n');
  last.send('EXISTS gone last\r\n');
  gateway.release(0);
  expect(last.replies()).toBe(':1\r\n');
});

test('a command that waited for an earlier one of its client is not refused as BUSY', () => {
  const gateway = openGateway();
  const client = gateway.connect();
  const other = gateway.connect();
  const third = gateway.connect();
  other.send('SET a 1\r\n');
  third.send('SET b 1\r\n');
  client.send('BLPOP queue 10\r\nGET a\r\n');
  gateway.pass(20);
  gateway.isHolding = false;
  gateway.release(0);
  gateway.release(0);
  gateway.pass(11_000);
  expect(client.replies()).toBe('*-1\r\n$1\r\n1\r\n');
});

test('a few clients with deep pipelines are slowed down and not refused, however long they take', () => {
  const gateway = new TestGateway({ ...admissionPolicy, callsInitial: 2, callsMin: 2, callsMax: 2 });
  gateway.isHolding = true;
  const clients = [gateway.connect(), gateway.connect()];
  for (const client of clients) client.send('SET k v\r\n'.repeat(30));

  while (gateway.heldCalls > 0) {
    gateway.pass(300);
    gateway.release(0);
  }
  for (const client of clients) expect(client.replies()).toBe('+OK\r\n'.repeat(30));
});
