import { Queue, Worker } from '../../test/redisLibraries/bullmqClasses.ts';
import { measure, type Phases, type Server } from './phase.ts';

const concurrency = 50;
const bulk = Array(50).fill({ name: 'job', data: 'x'.repeat(100), opts: { removeOnComplete: true } });

export async function addJobs({ url }: Server, name: string, jobs: number): Promise<void> {
  const queue = new Queue(name, { connection: { url } });
  for (let added = 0; added < jobs; added += bulk.length) await queue.addBulk(bulk);
  await queue.close();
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
