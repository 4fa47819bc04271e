import { expect, test } from 'vitest';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { recheckMs, waitersMax } from '../limits.ts';

/** Long enough to serve every client that can be served. */
const whileMs = 3 * recheckMs;
const taken = (key: string, value: string): string =>
  `*2\r\n$${key.length}\r\n${key}\r\n$${value.length}\r\n${value}\r\n`;
/** The reply that a new client gets. */
function answer(gateway: TestGateway, line: string): string {
  const client = gateway.connect();
  client.send(`${line}\r\n`);
  return client.replies();
}
const nothing = '*-1\r\n';

test('the client that has waited longest is served first, and each element goes to one client', () => {
  const gateway = new TestGateway();
  const first = gateway.connect();
  const second = gateway.connect();
  const third = gateway.connect();
  const giver = gateway.connect();
  for (const client of [first, second, third]) client.send('BLPOP queue 0\r\n');
  gateway.pass(whileMs);
  giver.send('RPUSH queue a b\r\n');
  gateway.pass(whileMs);
  expect([first, second, third].map((client) => client.replies())).toEqual([
    taken('queue', 'a'),
    taken('queue', 'b'),
    '',
  ]);
  giver.send('RPUSH queue c\r\nLLEN queue\r\n');
  gateway.pass(whileMs);
  expect(third.replies()).toBe(taken('queue', 'c'));
});

test('a client that has ended its side of the stream stops waiting and takes nothing', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  const late = gateway.connect();
  client.send('BLPOP queue 0\r\n');
  gateway.pass(whileMs);
  gateway.end(1);
  expect([client.replies(), client.isClosed]).toEqual([nothing, true]);
  late.send('BLPOP queue 0\r\n');
  gateway.end(2);
  gateway.pass(whileMs);
  expect([late.replies(), late.isClosed]).toEqual([nothing, true]);
  expect(answer(gateway, 'RPUSH queue a')).toBe(':1\r\n');
});

test('a client that ends its side while it takes an element does not block others', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  const next = gateway.connect();
  client.send('BLPOP queue 0\r\n');
  next.send('BLPOP queue 0\r\n');
  gateway.pass(whileMs);
  gateway.isHolding = true;
  gateway.connect().send('RPUSH queue a\r\n');
  gateway.release(0);
  gateway.end(1);
  gateway.isHolding = false;
  while (gateway.heldCalls > 0) gateway.release(0);
  gateway.pass(whileMs);
  gateway.connect().send('RPUSH queue b\r\n');
  gateway.pass(whileMs);
  expect([client.replies(), next.replies()]).toEqual([taken('queue', 'a'), taken('queue', 'b')]);
  expect(client.isClosed).toBe(true);
});

test('a client gets nil after its timeout, and its later commands run only then', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  client.send('BLPOP queue 1\r\nSET k v\r\nGET k\r\n');
  gateway.pass(900);
  expect(client.replies()).toBe('');
  expect(answer(gateway, 'EXISTS k')).toBe(':0\r\n');
  gateway.pass(200);
  expect(client.replies()).toBe(`${nothing}+OK\r\n$1\r\nv\r\n`);
});

test('BLMOVE and BRPOPLPUSH reply nil as other blocking commands after a timeout, and as LMOVE inside EXEC', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  client.send('BLMOVE a b LEFT LEFT 0.1\r\nBRPOPLPUSH a b 0.1\r\n');
  gateway.pass(300);
  expect(client.replies()).toBe(nothing + nothing);
  client.send('MULTI\r\nBLMOVE a b LEFT LEFT 1\r\nBRPOPLPUSH a b 1\r\nBLPOP a 1\r\nEXEC\r\n');
  expect(client.replies()).toMatch(/\*3\r\n\$-1\r\n\$-1\r\n\*-1\r\n$/);
});

test('a client that has disconnected is skipped and takes nothing', () => {
  const gateway = new TestGateway();
  const gone = gateway.connect();
  const stays = gateway.connect();
  gone.send('BLPOP queue 0\r\n');
  stays.send('BLPOP queue 0\r\n');
  gateway.pass(whileMs);
  gateway.hangUp(1);
  gateway.connect().send('RPUSH queue a\r\n');
  gateway.pass(whileMs);
  expect(stays.replies()).toBe(taken('queue', 'a'));
});

test('a client that waits for several keys takes from one of them, once', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  const giver = gateway.connect();
  client.send('BLPOP a b 0\r\n');
  gateway.pass(whileMs);
  giver.send('MULTI\r\nRPUSH b 1\r\nRPUSH a 2\r\nEXEC\r\n');
  gateway.pass(whileMs);
  expect(client.replies()).toBe(taken('a', '2'));
  expect(answer(gateway, 'LRANGE b 0 -1')).toBe('*1\r\n$1\r\n1\r\n');
});

test('a waiting client ignores a key that now holds another type', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  const giver = gateway.connect();
  client.send('BZPOPMIN k 0\r\n');
  gateway.pass(whileMs);
  giver.send('SET k text\r\n');
  gateway.pass(whileMs);
  giver.send('DEL k\r\nZADD k 1.5 m\r\n');
  gateway.pass(whileMs);
  expect(client.replies()).toBe('*3\r\n$1\r\nk\r\n$1\r\nm\r\n$3\r\n1.5\r\n');
});

test('a client whose element cannot be moved gets an error, and the element goes to the next client', () => {
  const gateway = new TestGateway();
  const mover = gateway.connect();
  const taker = gateway.connect();
  answer(gateway, 'SET text x');
  mover.send('BLMOVE queue text LEFT LEFT 0\r\n');
  taker.send('BLPOP text queue 0\r\nBLPOP other queue 0\r\n');
  gateway.pass(whileMs);
  answer(gateway, 'SET other x');
  answer(gateway, 'RPUSH queue a');
  gateway.pass(whileMs);
  const wrong = '-WRONGTYPE Operation against a key holding the wrong kind of value\r\n';
  expect(mover.replies()).toBe(wrong);
  expect(taker.replies()).toBe(wrong + taken('queue', 'a'));
});

test('an element moves through a list for which another client waits', () => {
  const gateway = new TestGateway();
  const mover = gateway.connect();
  const taker = gateway.connect();
  mover.send('BLMOVE from to LEFT LEFT 0\r\n');
  taker.send('BRPOP to 0\r\n');
  gateway.pass(whileMs);
  gateway.connect().send('RPUSH from x\r\n');
  gateway.pass(2 * whileMs);
  expect(mover.replies()).toBe('$1\r\nx\r\n');
  expect(taker.replies()).toBe(taken('to', 'x'));
});

test('the number of blocked clients is limited, and further ones get an error', () => {
  const gateway = new TestGateway();
  for (let i = 0; i < waitersMax; i++) gateway.connect().send('BLPOP queue 0\r\n');
  expect(answer(gateway, 'BLPOP queue 0')).toBe('-ERR too many blocked clients on this peer\r\n');
});

test('any number of blocked clients with different timeouts share one timer', () => {
  const gateway = new TestGateway();
  const clients = [gateway.connect(), gateway.connect(), gateway.connect()];
  const waits = ['BLPOP a 30\r\n', 'BRPOP b 1\r\n', 'BRPOP c 1.3\r\n'];
  for (const [i, client] of clients.entries()) client.send(waits[i]!);
  let most = 0;
  for (let i = 0; i < 1_200; i++) {
    gateway.pass(50);
    for (const [k, client] of clients.entries()) if (client.replies() !== '') client.send(waits[k]!);
    most = Math.max(most, gateway.timers);
  }
  // One timer for the blocked clients, and those of the store, which answers change feeds after a while.
  expect(most).toBeLessThan(50);
});
