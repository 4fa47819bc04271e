import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { readGreeting } from './gateLogin.ts';
import { int32, message, requestCodes, startupMessage } from './wireMessages.ts';

const tlsRequest = message('', int32(requestCodes.tls));
const login = Buffer.concat([startupMessage(196_608, new Map([['user', 'shop']])), message('p', 'secret')]);

async function open() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');

  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
  const [socket] = await once(server, 'connection');
  socket.on('error', () => socket.destroy());
  server.close();
  onTestFinished(() => void client.destroy());

  return { client, socket, greeting: readGreeting(socket) };
}

test('a client logs in over TLS', async () => {
  const { client, greeting } = await open();
  client.write(tlsRequest);
  expect(String(await once(client, 'data'))).toBe('S');

  connectTls({ socket: client, rejectUnauthorized: false }).write(login);
  expect(await greeting).toMatchObject({ kind: 'login', password: 'secret' });
});

test('plain text after the request for TLS is no login', async () => {
  const { client, greeting } = await open();
  client.end(Buffer.concat([tlsRequest, login]));

  expect(await greeting).toBeUndefined();
});

test.each(['client', 'socket'] as const)('a handshake ends when its %s is closed', async (side) => {
  const connection = await open();
  connection.client.write(tlsRequest);
  await once(connection.client, 'data');

  connection[side].destroy();
  expect(await connection.greeting).toBeUndefined();
});
