import { RateLimiterRedis } from 'rate-limiter-flexible';
import { expect } from 'vitest';
import { ioredisAt, type Setting, upTo } from './setting.ts';

export async function rateLimiter(setting: Setting): Promise<void> {
  const options = { keyPrefix: `${setting.name}-limit`, points: 10, duration: 600 };
  const limiters = ([0, 1] as const).map(
    (peer) => new RateLimiterRedis({ storeClient: ioredisAt(setting, peer), ...options }),
  );
  const isAllowed = (key: string, index: number): Promise<boolean> =>
    limiters[index % 2]!.consume(key).then(
      () => true,
      (refusal) => (refusal instanceof Error ? Promise.reject(refusal) : false),
    );
  const count = await setting.repeat(async (index) => expect(await isAllowed('ann', index)).toBe(index < 10));
  expect(await limiters[0]!.get('ann')).toMatchObject({ consumedPoints: count });
  expect((await Promise.all(upTo(40).map((index) => isAllowed('ben', index)))).filter(Boolean)).toHaveLength(10);
}
