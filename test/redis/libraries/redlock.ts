import Redlock from 'redlock';
import { expect } from 'vitest';
import { ioredisAt, type Setting } from './setting.ts';

export async function redlock(setting: Setting): Promise<void> {
  const resource = `${setting.name}-lock`;
  const counter = `${setting.name}-locked`;
  const clients = [ioredisAt(setting, 0), ioredisAt(setting, 1)];
  const increments = clients.map((client) => {
    const locks = new Redlock([client], { retryCount: -1, retryDelay: 20, retryJitter: 20 });
    locks.on('clientError', setting.onError);
    return async () => {
      const lock = await locks.lock(resource, 60_000);
      await client.set(counter, Number(await client.get(counter)) + 1);
      await (await lock.extend(60_000)).unlock();
    };
  });
  const count = await setting.repeat(() => Promise.all(increments.map((increment) => increment())));
  expect(await clients[0]!.mget(counter, resource)).toEqual([String(2 * count), null]);
}
