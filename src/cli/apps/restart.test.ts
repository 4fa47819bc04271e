import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { restart } from './restart.ts';

async function peerAt(featureLevel: number) {
  const changes: string[] = [];
  const server = createServer(({ method, url }, response) => {
    if (method === 'POST') changes.push(url!);
    response.end(JSON.stringify({ featureLevel }));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return { changes, flags: { http: `127.0.0.1:${(server.address() as AddressInfo).port}`, data: '/no such folder' } };
}

test('a service is named in either way', async () => {
  const { changes, flags } = await peerAt(12);
  await restart('shop.web', undefined, flags);
  await restart('shop', 'worker', flags);

  expect(changes).toEqual(['/apps/shop/restart?service=web', '/apps/shop/restart?service=worker']);
});

test('older peers restart only whole applications', async () => {
  const { changes, flags } = await peerAt(11);
  await expect(restart('shop.web', undefined, flags)).rejects.toThrow('Nothing was restarted');
  await restart('shop', undefined, flags);

  expect(changes).toEqual(['/apps/shop/restart']);
});
