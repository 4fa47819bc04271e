import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { ReplyReader } from '../../redis/resp/index.ts';
import { bareReply } from './redisReply.ts';
import { RedisSource } from './redisSource.ts';

async function portOf(server: Server, host: string): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, host), 'listening');
  return (server.address() as AddressInfo).port;
}

test.each([
  ['redis://:p%40ss@HOST/2', ['AUTH p@ss', 'SELECT 2', 'INFO']],
  ['redis://shop:50%off@HOST', ['AUTH shop 50%off', 'INFO']],
  ['valkey://shop:@HOST', ['AUTH shop ', 'INFO']],
  ['redis://secret@HOST', ['AUTH secret', 'INFO']],
  ['redis://HOST?db=2', ['SELECT 2', 'INFO']],
])('%s gives the login and the database', async (address, expected) => {
  const commands: string[] = [];
  const server = createServer((socket) => {
    const reader = new ReplyReader();
    socket.on('error', () => socket.destroy());
    socket.on('data', (chunk: Buffer) => {
      reader.add(chunk);
      for (let command = reader.take(); command !== undefined; command = reader.take()) {
        commands.push(bareReply(command).toString().replaceAll('\n', ' '));
        socket.write('+OK\r\n');
      }
    });
  });
  const host = `127.0.0.1:${await portOf(server, '127.0.0.1')}`;
  (await RedisSource.open(address.replace('HOST', host), () => undefined)).close();
  expect(commands).toEqual(expected);
});

test('an HTTP server is recognised by its first reply', async () => {
  const address = `redis://127.0.0.1:${await portOf(createHttpServer(), '127.0.0.1')}`;
  await expect(RedisSource.open(address, () => undefined)).rejects.toThrow('does not speak the Redis protocol');
});

test.each(['rediss', 'valkeys'])('the TLS handshake of %s names the server', async (scheme) => {
  const names: string[] = [];
  const server = createTlsServer({
    SNICallback: (name, done) => {
      names.push(name);
      done(new Error('no certificate'));
    },
  });
  const address = `${scheme}://localhost:${await portOf(server, 'localhost')}`;
  await expect(RedisSource.open(address, () => undefined)).rejects.toThrow('Cannot connect');
  expect(names).toEqual(['localhost']);
});
