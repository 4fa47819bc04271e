import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { isOfApplication } from './connectionOwner.ts';

async function connection() {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');

  const client = connect(server.address().port, '127.0.0.1');
  const [socket] = await once(server, 'connection');
  onTestFinished(() => void [server.close(), client.destroy(), socket.destroy()]);

  return { client, socket };
}

test('a client of another user is no application, unless it has closed its socket', async () => {
  expect(await isOfApplication((await connection()).socket)).toBe(false);

  const { client, socket } = await connection();
  client.destroy();
  await once(socket.resume(), 'end');

  expect(await isOfApplication(socket)).toBe(true);
});
