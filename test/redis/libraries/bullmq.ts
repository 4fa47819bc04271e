import { FlowProducer, type Processor, Queue, QueueEvents, Worker, type WorkerOptions } from 'bullmq';
import { expect } from 'vitest';
import { eventually, ioredisAt, type Setting, upTo } from './setting.ts';

export async function bullmq(setting: Setting): Promise<void> {
  await Promise.all([steadyJobs, delaysAndRetries, flow, scheduler, rateLimit].map((part) => part(setting)));
}

function queueOf(setting: Setting, part: string, processor: Processor, options: Partial<WorkerOptions> = {}): Queue {
  const name = `${setting.name}-${part}`;
  const queue = new Queue(name, { connection: ioredisAt(setting, 0) }).on('error', setting.onError);
  const stalling = { lockDuration: setting.lockMs, stalledInterval: 1_000, maxStalledCount: 100 };
  const worker = new Worker(name, processor, { connection: ioredisAt(setting, 1), ...stalling, ...options });
  worker.on('error', setting.onError);
  setting.defer(() => Promise.all([worker.close(true), queue.close()]));
  return queue;
}

async function steadyJobs(setting: Setting): Promise<void> {
  const processed = new Set<number>();
  const announced = new Set<string>();
  const queue = queueOf(setting, 'steady', async ({ data }) => void processed.add(data.index), { concurrency: 4 });
  const events = new QueueEvents(queue.name, { connection: ioredisAt(setting, 0), lastEventId: '0' });
  events.on('error', setting.onError).on('completed', ({ jobId }) => announced.add(jobId));
  setting.defer(() => events.close());
  // With an id of its own, a job that ioredis sends twice is added once.
  const count = await setting.repeat((index) => queue.add('job', { index }, { jobId: `j${index}` }));
  await eventually(() => queue.getCompletedCount()).toBe(count);
  expect(processed).toEqual(new Set(upTo(count)));
  await eventually(() => announced.size).toBe(count);
  await queue.obliterate({ force: true });
  expect(await ioredisAt(setting, 0).keys(`bull:${queue.name}:j*`)).toEqual([]);
  expect(await queue.getCompletedCount()).toBe(0);
}

async function delaysAndRetries(setting: Setting): Promise<void> {
  const queue = queueOf(setting, 'retries', async ({ name, attemptsMade }) => {
    if (name === 'broken' || (name === 'flaky' && attemptsMade < 2)) throw new Error('no paper');
    return Date.now();
  });
  const late = await queue.add('late', {}, { delay: 500, priority: 3 });
  const flaky = await queue.add('flaky', {}, { attempts: 3, backoff: { type: 'exponential', delay: 50 } });
  const broken = await queue.add('broken', {}, { attempts: 2 });
  await eventually(() => Promise.all([late, flaky, broken].map((job) => job.getState()))).toEqual([
    'completed',
    'completed',
    'failed',
  ]);
  expect((await queue.getJob(late.id!))!.returnvalue).toBeGreaterThanOrEqual(late.timestamp + 500);
  expect(await queue.getJob(broken.id!)).toMatchObject({ failedReason: 'no paper', attemptsMade: 2 });
}

async function flow(setting: Setting): Promise<void> {
  const parts = queueOf(setting, 'parts', async ({ data }) => data.value ** 2);
  const sums = queueOf(setting, 'sums', async (job) =>
    Object.values<number>(await job.getChildrenValues()).reduce((sum, value) => sum + value),
  );
  const producer = new FlowProducer({ connection: ioredisAt(setting, 0) }).on('error', setting.onError);
  setting.defer(() => producer.close());
  const children = [1, 2, 3].map((value) => ({ name: 'part', queueName: parts.name, data: { value } }));
  const { job } = await producer.add({ name: 'sum', queueName: sums.name, children });
  await eventually(async () => (await sums.getJob(job.id!))?.returnvalue).toBe(14);
}

async function scheduler(setting: Setting): Promise<void> {
  const queue = queueOf(setting, 'ticks', async () => undefined);
  await queue.upsertJobScheduler('tick', { every: 300, limit: 3 });
  expect(await queue.getJobSchedulers()).toMatchObject([{ key: 'tick', every: 300 }]);
  await eventually(() => queue.getCompletedCount()).toBeGreaterThanOrEqual(3);
  await queue.removeJobScheduler('tick');
  expect(await queue.getJobSchedulersCount()).toBe(0);
}

async function rateLimit(setting: Setting): Promise<void> {
  const queue = queueOf(setting, 'limited', async () => undefined, { limiter: { max: 2, duration: 400 } });
  const startMs = Date.now();
  await queue.addBulk(upTo(6).map(() => ({ name: 'job', data: {} })));
  await eventually(() => queue.getCompletedCount()).toBeGreaterThanOrEqual(6);
  expect(Date.now() - startMs).toBeGreaterThanOrEqual(750);
}
