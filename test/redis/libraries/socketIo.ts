import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createAdapter } from '@socket.io/redis-adapter';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { expect } from 'vitest';
import { eventually, ioredisAt, type Setting, upTo } from './setting.ts';

export async function socketIo(setting: Setting): Promise<void> {
  const [sender, receiver] = await Promise.all([serverAt(setting, 0), serverAt(setting, 1)]);
  receiver.server.on('connection', (socket) => socket.join('room'));
  const received: number[] = [];
  const client = io(receiver.url, { transports: ['websocket'] }).on('news', (index) => received.push(index));
  setting.defer(() => client.close());
  const members = async (): Promise<number> => (await sender.server.in('room').fetchSockets()).length;
  await eventually(members).toBe(1);
  const count = await setting.repeat(async (index) => sender.server.to('room').emit('news', index));
  await eventually(() => received).toEqual(upTo(count));
  expect(await members()).toBe(1);
}

async function serverAt(setting: Setting, peer: 0 | 1): Promise<{ server: Server; url: string }> {
  const publisher = ioredisAt(setting, peer);
  const subscriber = ioredisAt(setting, peer);
  const http = createServer().listen(0, '127.0.0.1');
  const adapter = createAdapter(publisher, subscriber, { key: setting.name, requestsTimeout: 30_000 });
  const server = new Server(http, { adapter });
  // The adapter does not wait for the replies to its last commands.
  setting.defer(() => server.close().then(() => Promise.all([publisher.ping(), subscriber.ping()])));
  await once(http, 'listening');
  return { server, url: `http://127.0.0.1:${(http.address() as AddressInfo).port}` };
}
