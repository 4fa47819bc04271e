import { Queue, Redis, Worker } from '../../test/redis/libraries/bullmqClasses.ts';
import { measure, type Phases, type Server } from './phase.ts';

export const concurrency = 50;
export const bulkJobs = 50;
export const jobData = 'x'.repeat(100);
const bulk = Array(bulkJobs).fill({ name: 'job', data: jobData, opts: { removeOnComplete: true } });

export async function addJobs({ url }: Server, name: string, jobs: number): Promise<void> {
  const queue = new Queue(name, { connection: { url } });
  for (let added = 0; added < jobs; added += bulk.length) await queue.addBulk(bulk);
  await queue.close();
}

/** Only adds jobs. After each bulk it waits until they are on the disks of the server and of its replica. */
export async function addToReplicated(server: Server, jobs: number): Promise<Phases> {
  const connection = new Redis(server.url);
  const queue = new Queue('replicated', { connection });

  const adding = await measure(server, jobs, async () => {
    for (let added = 0; added < jobs; added += bulk.length) {
      await queue.addBulk(bulk);
      // A replica answers the first request before its sync, and would report that only with its next heartbeat.
      await connection.call('WAIT', 1, 0);
      await connection.call('WAITAOF', 1, 1, 0);
    }
  });

  await queue.obliterate({ force: true });
  await queue.close();
  connection.disconnect();
  return { adding };
}

/** Adds jobs to a queue, and then works on as many. */
export async function runBullmq(server: Server, name: string, jobs: number): Promise<Phases> {
  const adding = await measure(server, jobs, () => addJobs(server, name, jobs));

  const worker = new Worker(name, async () => undefined, { connection: { url: server.url }, concurrency });
  const working = await measure(server, jobs, () => untilCompleted(worker, jobs));
  await worker.close();

  return { adding, working };
}

function untilCompleted(worker: Worker, jobs: number): Promise<void> {
  let completed = 0;
  return new Promise((resolve, reject) => {
    worker.on('error', reject);
    worker.on('completed', () => {
      if (++completed === jobs) resolve();
    });
  });
}
