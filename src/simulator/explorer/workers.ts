import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';

/** Worker threads: the file that they run, how many there are, and when to stop giving out jobs. */
export interface Crew {
  readonly file: URL;
  /** Default: one for each core. */
  readonly threads?: number;
  readonly isEnough?: () => boolean;
}

/** Distributes jobs over worker threads. `done` is called with the result of each job. */
export async function overWorkers<Job, Outcome>(
  { file, threads = availableParallelism(), isEnough = () => false }: Crew,
  jobs: readonly Job[],
  done: (outcome: Outcome) => void,
): Promise<void> {
  if (!(threads >= 1)) throw new Error(`Invalid number of threads: ${threads}. Use 1 or more.`);
  let next = 0;
  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(file);
      const give = (): void => {
        const job = isEnough() ? undefined : jobs[next++];
        if (job !== undefined) return worker.postMessage(job);
        void worker.terminate();
        resolve();
      };

      worker.on('message', (outcome: Outcome) => {
        done(outcome);
        give();
      });

      worker.on('error', reject);
      worker.on('exit', (code) => reject(new Error(`a worker thread exited during a job, with code ${code}`)));
      give();
    });
  await Promise.all(Array.from({ length: Math.min(threads, jobs.length) }, work));
}
