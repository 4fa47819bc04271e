import Queue from 'bull';
import { expect } from 'vitest';
import { eventually, type Setting, upTo } from './setting.ts';

export async function bull({ urls, name, lockMs, repeat, defer, onError }: Setting): Promise<void> {
  const settings = { lockDuration: lockMs, stalledInterval: 1_000, maxStalledCount: 100, guardInterval: 1_000 };
  const [producer, consumer] = urls.map((url) =>
    new Queue(`${name}-bull`, url, { settings, redis: { maxRetriesPerRequest: null, enableReadyCheck: false } }).on(
      'error',
      onError,
    ),
  ) as [Queue.Queue, Queue.Queue];
  defer(() => Promise.all([producer.close(true), consumer.close(true)]));
  const processed = new Set<number>();
  void consumer.process(4, async ({ data, attemptsMade }) => {
    if (data.isFlaky && attemptsMade === 0) throw new Error('no paper');
    if (data.index !== undefined) processed.add(data.index);
    return 'done';
  });
  const count = await repeat((index) => producer.add({ index }, { jobId: `j${index}` }));
  await eventually(() => producer.getCompletedCount()).toBe(count);
  expect(processed).toEqual(new Set(upTo(count)));
  const flaky = await producer.add({ isFlaky: true }, { delay: 200, attempts: 2, backoff: 50, priority: 2 });
  expect(await flaky.finished()).toBe('done');
  await producer.obliterate({ force: true });
  expect(await producer.getCompletedCount()).toBe(0);
}
