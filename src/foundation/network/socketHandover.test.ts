import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { SocketSender } from './socketHandover.ts';

/** Sends a socket to a child that hangs with a full channel. */
async function sendToHangingChild() {
  const echo = "process.on('message', ({ kind }) => process.send(kind))";
  const child = spawn(process.execPath, ['-e', echo], { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect(server.address().port, '127.0.0.1').on('error', () => undefined);
  const [socket] = await once(server, 'connection');
  onTestFinished(() => {
    child.kill('SIGKILL');
    client.destroy();
    server.close();
  });

  child.kill('SIGSTOP');
  child.send({ kind: 'filling', text: 'x'.repeat(2 ** 22) }, () => undefined);
  const sender = new SocketSender(child);

  return { child, socket, client, sender, sent: sender.send([socket], 'note') };
}

test('a socket that closes while the child hangs does not block later messages', async () => {
  const { child, socket } = await sendToHangingChild();
  const kinds = [];
  child.on('message', (kind) => kinds.push(kind));

  socket.destroy();
  child.kill('SIGCONT');

  await expect.poll(() => kinds).toContain('handover');
});

test('waiting sockets are closed when the child ends', async () => {
  const { child, socket, client, sender, sent } = await sendToHangingChild();
  const queued = sender.send([client], 'note');

  child.kill('SIGKILL');
  await Promise.all([sent, queued]);

  await expect.poll(() => [socket.closed, client.closed]).toEqual([true, true]);
});
