import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { holdReplies } from './databaseHold.ts';

test('POINT-1: held replies reach no reader, even one that resumes, and all arrive after the release', async () => {
  const server = createServer((socket) => socket.pipe(socket)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  const link = connect(server.address().port, '127.0.0.1');
  const received = [];
  link.on('data', (chunk) => received.push(chunk));

  const release = holdReplies(link);
  const sent = Buffer.alloc(2 ** 20, 'abc');
  link.end(sent);
  link.pause().resume();
  await vi.waitFor(() => expect(link.bytesRead).toBeGreaterThan(0));
  expect(received).toEqual([]);

  release();
  await once(link, 'close');
  expect(Buffer.concat(received).equals(sent)).toBe(true);
});
