import { expect, test } from 'vitest';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';

/** Sends lines, and returns the replies without the lengths of their strings. */
function say(client, ...lines: string[]): string {
  for (const line of lines) client.send(`${line}\r\n`);
  return client
    .replies()
    .replace(/\$\d+\r\n/g, '')
    .replaceAll('\r\n', ' ')
    .trim();
}

function clientsOf(gateway = new TestGateway()) {
  return { gateway, reader: gateway.connect(), writer: gateway.connect() };
}

test('channels, patterns and shard channels get their messages, and are counted apart', () => {
  const { reader, writer } = clientsOf();
  expect(say(reader, 'SUBSCRIBE a b a', 'PSUBSCRIBE a*', 'SSUBSCRIBE a')).toBe(
    '*3 subscribe a :1 *3 subscribe b :2 *3 subscribe a :2 *3 psubscribe a* :3 *3 ssubscribe a :1',
  );
  expect(say(writer, 'PUBLISH a 1', 'SPUBLISH a 2', 'PUBLISH c 3')).toBe(':2 :1 :0');
  expect(say(reader)).toBe('*3 message a 1 *4 pmessage a* a 1 *3 smessage a 2');
  expect(say(writer, 'PUBSUB NUMSUB a c', 'PUBSUB CHANNELS', 'PUBSUB NUMPAT', 'PUBSUB SHARDCHANNELS b')).toBe(
    '*4 a :1 c :0 *2 a b :1 *0',
  );
  expect(say(reader, 'UNSUBSCRIBE', 'UNSUBSCRIBE')).toBe(
    '*3 unsubscribe a :2 *3 unsubscribe b :1 *3 unsubscribe $-1 :1',
  );
});

test('in RESP2 a subscriber may only ping, and RESET or a disconnect ends its subscriptions', () => {
  const { gateway, reader, writer } = clientsOf();
  say(reader, 'SUBSCRIBE a');
  expect(say(reader, 'PING x', 'GET k')).toMatch(/^\*2 pong x -ERR Can't execute 'get': only/);
  expect(say(reader, 'RESET', 'PUBLISH a 1', 'SUBSCRIBE a')).toBe('+RESET :0 *3 subscribe a :1');
  gateway.hangUp(reader.connection);
  expect(say(writer, 'PUBSUB CHANNELS')).toBe('*0');
});

test('in RESP3 messages are pushes, which reach a client that is blocked or has turned replies off', () => {
  const { reader, writer } = clientsOf();
  say(reader, 'HELLO 3', 'SUBSCRIBE a');
  expect(say(reader, 'PUBLISH a 1', 'CLIENT REPLY OFF', 'BLPOP q 0')).toBe(':1 >3 message a 1');
  say(writer, 'PUBLISH a 2');
  expect(say(reader)).toBe('>3 message a 2');
});

test.each([
  ['SET k v', 'PUBLISH a 1'],
  ['MULTI', 'PUBLISH a 1', 'SET k v', 'EXEC'],
])('PUB-4 holds for %s, %s', (...lines) => {
  const { gateway, reader, writer } = clientsOf();
  say(reader, 'SUBSCRIBE a');
  gateway.isHolding = true;
  say(writer, ...lines);
  expect(say(reader)).toBe('');
  gateway.release(0);
  expect([say(reader), say(writer)]).toEqual(['*3 message a 1', lines.length === 2 ? '+OK :1' : '*2 :1 +OK']);
});

test('a transaction that is aborted publishes nothing', () => {
  const { reader, writer } = clientsOf();
  say(reader, 'SUBSCRIBE a');
  expect(say(writer, 'WATCH k', 'SET k v', 'MULTI', 'PUBLISH a 1', 'EXEC')).toMatch(/\*-1$/);
  expect(say(writer, 'MULTI', 'PUBLISH a 2', 'PUBLISH b 3', 'EXEC')).toMatch(/\*2 :1 :0$/);
  expect(say(reader)).toBe('*3 message a 2');
});

test('PUB-1: the channels of a store are its own', () => {
  const stores = { accepts: (_user, password) => password === 'secret', sign: () => '' };
  const { gateway, reader, writer } = clientsOf(new TestGateway(undefined, undefined, stores));
  const other = gateway.connect();
  expect([say(reader, 'AUTH shop.data secret'), say(other, 'AUTH blog.data secret')]).toEqual(['+OK', '+OK']);
  say(reader, 'SUBSCRIBE a', 'PSUBSCRIBE *');
  for (const client of [writer, other])
    expect(say(client, 'PUBLISH a 1', 'PUBSUB CHANNELS', 'PUBSUB NUMPAT', 'PUBSUB NUMSUB a')).toBe(':0 *0 :0 *2 a :0');
  expect(say(writer, 'AUTH shop.data secret', 'PUBLISH a 2')).toBe('+OK :2');
});

test('a subscriber that does not read is disconnected, and the others get every message', () => {
  const { gateway, reader, writer } = clientsOf();
  const slow = gateway.connect();
  for (const client of [reader, slow]) say(client, 'SUBSCRIBE a');
  gateway.congest(slow.connection, 1);
  const text = 'x'.repeat(1_000_000);
  for (let i = 0; i < 34; i++) {
    writer.send(`*3\r\n$7\r\nPUBLISH\r\n$1\r\na\r\n$${text.length}\r\n${text}\r\n`);
    expect(reader.replyBytes().length).toBe(text.length + 36);
  }
  expect([slow.isClosed, say(writer, 'PUBLISH a 1').slice(-2)]).toEqual([true, ':1']);
});

test('names and patterns beyond their limits are refused', () => {
  const { reader } = clientsOf();
  expect(say(reader, `SUBSCRIBE a ${'x'.repeat(1_025)}`)).toMatch(/^-ERR .* longer than 1024 bytes$/);
  const patterns = Array.from({ length: 4_097 }, (_, i) => i).join(' ');
  expect(say(reader, `PSUBSCRIBE ${patterns}`, 'PING')).toBe(
    '-ERR this peer has reached its limit of 4096 patterns +PONG',
  );
});
