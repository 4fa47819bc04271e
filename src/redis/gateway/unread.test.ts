import { expect, test } from 'vitest';
import { TestGateway } from '../../../test/fixtures/rigs/testGateway.ts';
import { outputBytesMax, replyBytesTotalMax, sparingBytes } from './limits.ts';

test('the unread replies of all clients together are limited: those with most are disconnected', () => {
  const gateway = new TestGateway();
  const clients = Array.from({ length: 8 }, () => gateway.connect());
  const share = replyBytesTotalMax / clients.length;
  expect(share).toBeLessThan(outputBytesMax);
  for (const { connection } of clients) gateway.congest(connection, share);
  const gone = () => clients.filter(({ isClosed }) => isClosed);
  expect(gone()).toEqual([]);
  const [first, second] = clients;
  gateway.congest(second!.connection, share + 1);
  expect(gone()).toEqual([second]);
  gateway.congest(gateway.connect().connection, share - 1);
  expect(gone()).toEqual([second]);
  first!.send('PING\r\n');
  expect(first!.isClosed).toBe(false);
});

test('while many replies are unread, each other client has one command in progress', () => {
  const gateway = new TestGateway();
  const client = gateway.connect();
  gateway.isHolding = true;
  gateway.congest(gateway.connect().connection, sparingBytes / 2 + 1);
  const deaf = gateway.connect();
  gateway.congest(deaf.connection, sparingBytes / 2);
  client.send('GET a\r\nGET b\r\nGET c\r\n');
  expect(gateway.heldCalls).toBe(1);
  gateway.hangUp(deaf.connection);
  gateway.release(0);
  expect(gateway.heldCalls).toBe(2);
});
