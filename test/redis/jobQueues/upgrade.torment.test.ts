import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { featureLevel } from '../../../src/foundation/membership/index.ts';
import { builtCommit } from '../../fixtures/builtCommit.ts';
import { Processes, pause, until } from '../../fixtures/peers/processes.ts';
import { Queue, Worker } from '../libraries/bullmqClasses.ts';

const bulk = 20;

test('an upgrade from 36fe1ad8 under the load of BullMQ loses no job, and completes none twice', async () => {
  const processes = await Processes.start(0);
  onTestFinished(() => processes.stop());
  processes.checkout = builtCommit('36fe1ad8');
  for (const name of ['a', 'b', 'c']) await processes.startPeer(name);
  await processes.untilWhole();

  const { peers } = processes;
  const options = peers.map(({ redis }) => ({ connection: { url: `redis://${redis}` } }));
  const stalling = { concurrency: 20, lockDuration: 5_000, stalledInterval: 1_000, maxStalledCount: 100 };
  const processed = new Set<string>();
  const queues = options.map((one) => new Queue('mail', one).on('error', () => undefined));
  const workers = options.map((one) =>
    new Worker('mail', async ({ id }) => void processed.add(id!), { ...one, ...stalling }).on('error', () => undefined),
  );
  onTestFinished(async () => void (await Promise.all([...workers, ...queues].map((one) => one.close(true)))));

  // With an id of its own, a job that is sent twice is added once.
  let isAdding = true;
  let count = 0;
  const producers = queues.map(async (queue) => {
    while (isAdding) {
      const jobs = Array.from({ length: bulk }, () => ({ name: 'job', data: {}, opts: { jobId: `j${count++}` } }));
      await until('a bulk of jobs', () => queue.addBulk(jobs).catch(() => undefined), 120_000);
      await pause(200);
    }
  });

  for (const peer of peers) {
    await pause(3_000);
    await peer.stop();
    peer.checkout = join(import.meta.dirname, '../../..');
    await peer.start();
    await processes.untilWhole();
  }

  await until(
    'the new feature level',
    async () => (await processes.status())?.featureLevel === featureLevel || undefined,
  );
  const countAtLevel = count;
  await pause(5_000);
  isAdding = false;
  await Promise.all(producers);

  await expect.poll(() => queues[0]!.getCompletedCount(), { timeout: 120_000, interval: 500 }).toBe(count);
  expect([processed.size, count > countAtLevel]).toEqual([count, true]);

  const redis = new Redis(options[0]!.connection.url);
  onTestFinished(() => redis.disconnect());
  const completions = (await redis.xrange('bull:mail:events', '-', '+')).filter(
    ([, [, event]]) => event === 'completed',
  );
  expect(new Set(completions.map(([, fields]) => fields[3])).size).toBe(completions.length);
  console.log(`${count} jobs, ${count - countAtLevel} of them at the new level`);
}, 600_000);
