import { RedisStore } from 'connect-redis';
import { createClient } from 'redis';
import { expect } from 'vitest';
import type { Setting } from './setting.ts';

export async function connectRedis({ urls, name, repeat, defer, onError }: Setting): Promise<void> {
  const clients = await Promise.all(urls.map((url) => createClient({ url }).on('error', onError).connect()));
  for (const client of clients) defer(() => client.destroy());
  const [writer, reader] = clients.map((client) => new RedisStore({ client, prefix: `${name}-session:` }));
  const count = await repeat(async (index) => {
    const session = { cookie: { originalMaxAge: null }, index };
    await writer!.set(`s${index}`, session);
    expect(await reader!.get(`s${index}`)).toEqual(session);
    await reader!.touch(`s${index}`, session);
  });
  await writer!.destroy('s0');
  expect(await reader!.all()).toHaveLength(count - 1);
  await writer!.clear();
  expect(await reader!.length()).toBe(0);
}
