import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { ReplyReader } from '../../redis/resp/index.ts';
import { bareReply } from './redisReply.ts';
import { RedisWriter } from './redisWriter.ts';

/** Starts a server that answers like a peer to a user with the keys `shop:*`, and returns its address. */
async function restrictedPeer(): Promise<string> {
  const server = createServer((socket) => {
    const reader = new ReplyReader();
    socket.on('error', () => socket.destroy());
    socket.on('data', (chunk: Buffer) => {
      reader.add(chunk);
      for (let command = reader.take(); command !== undefined; command = reader.take()) {
        const words = bareReply(command).toString();
        if (words.startsWith('INFO')) socket.write('$14\r\nselfman_peer:a\r\n');
        else socket.write(words.includes('shop:') ? '+OK\r\n' : '-NOPERM No permissions to access a key\r\n');
      }
    });
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  [['other'], false],
  [['shop:1', 'other'], true],
])('a denied write of %j names the permission, and whether keys were written', async (keys, hasBegun) => {
  const writer = new RedisWriter([await restrictedPeer()]);
  onTestFinished(() => writer.close());
  for (const key of keys) await writer.put({ key: Buffer.from(key), value: Buffer.from('1'), expiresAtMs: undefined });
  await expect(writer.flush()).rejects.toThrow(/^Permission denied: No permissions to access a key\. Log in/);
  expect(writer.hasBegun).toBe(hasBegun);
});
