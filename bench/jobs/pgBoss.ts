import { PgBoss } from '../../test/redis/libraries/pgBossClass.ts';
import { bulkJobs, concurrency, jobData } from './bullmq.ts';
import { measure, type Phases, type Server } from './phase.ts';

const name = 'short';
const bulk = Array(bulkJobs).fill({ name, data: { text: jobData } });

/** Adds jobs to a queue, and then works on them. The workers of pg-boss pause after each batch, so this fetches itself. */
export async function runPgBoss(server: Server, jobs: number): Promise<Phases> {
  const boss = await new PgBoss({ connectionString: server.url, supervise: false, schedule: false }).start();
  await boss.createQueue(name);

  const adding = await measure(server, jobs, async () => {
    for (let added = 0; added < jobs; added += bulk.length) await boss.insert(bulk);
  });

  const working = await measure(server, jobs, async () => {
    for (let completed = 0; completed < jobs;) {
      const ids = (await boss.fetch(name, { batchSize: concurrency })).map(({ id }) => id);
      await boss.deleteJob(name, ids);
      completed += ids.length;
    }
  });

  await boss.stop({ graceful: false });
  return { adding, working };
}
