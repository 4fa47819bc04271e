import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { measure, type Phases, type Server } from './phase.ts';

const threads = 25;

export async function runSidekiq(server: Server, jobs: number): Promise<Phases> {
  const worker = spawn('sidekiq', ['-r', './sidekiqJobs.rb', '-c', String(threads)], {
    cwd: import.meta.dirname,
    env: { ...process.env, REDIS_URL: server.url, JOBS: String(jobs), APP_ENV: 'production' },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const lines = createInterface({ input: worker.stdout })[Symbol.asyncIterator]();
  const untilJob = async (count: number): Promise<void> => {
    const { value } = await lines.next();
    if (value !== String(count)) throw new Error(`Sidekiq did not reach job ${count}: ${value ?? 'it has ended'}`);
  };

  await untilJob(1);
  const working = await measure(server, jobs, () => untilJob(jobs));

  worker.kill('SIGKILL');
  await once(worker, 'exit');
  return { working };
}
