import { Queue, Scheduler, Worker } from 'node-resque';
import { eventually, ioredisAt, type Setting, upTo } from './setting.ts';

/** A delayed job, and one with a lock, has all its arguments in a key. */
export async function resque(setting: Setting): Promise<void> {
  const { name, defer, repeat, onError } = setting;
  const connectionAt = (peer: 0 | 1) => ({ redis: ioredisAt(setting, peer), namespace: name });
  const processed = new Set<number>();
  const jobs = {
    mail: { plugins: ['JobLock'], perform: async (_text: string, index: number) => processed.add(index) },
  };

  const queue = new Queue({ connection: connectionAt(0) }, jobs).on('error', onError);
  const scheduler = new Scheduler({ connection: connectionAt(0), timeout: 100 }, jobs).on('error', onError);
  const worker = new Worker({ connection: connectionAt(1), queues: ['mail'], timeout: 50 }, jobs).on('error', onError);
  for (const part of [queue, scheduler, worker]) {
    await part.connect();
    defer(() => part.end());
  }

  void scheduler.start();
  void worker.start();
  const count = await repeat((index) => queue.enqueueIn(200, 'mail', 'mail', ['Dear reader. '.repeat(4_000), index]));

  await eventually(() => processed).toEqual(new Set(upTo(count)));
  await eventually(() => queue.locks()).toEqual({});
}
