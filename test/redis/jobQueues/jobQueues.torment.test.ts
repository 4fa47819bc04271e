import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { outcomeOf, Processes, pause, until } from '../../fixtures/peers/processes.ts';
import { sized } from '../../fixtures/size.ts';
import { Queue, Worker } from '../libraries/bullmqClasses.ts';

/** A job writes the file `ID` to the folder `marks` and fails. Its retry writes the length of its text to `ID.done`. */
type Library = (url: string, marks: string) => { add(first: number, end: number): Promise<void> };

const jobsPerRound = 100;
const rounds = sized({ small: 1, large: 3 });
const drainedJobs = sized({ small: 10_000, large: 100_000 });
const textBytes = 50_000;
const patience = { timeout: 900_000 };

async function startPeers(...words: string[]): Promise<Processes> {
  const processes = await Processes.start(3, words);
  onTestFinished(() => processes.stop());
  await processes.untilWhole();
  return processes;
}

/** A library in another language, from Debian's `ruby-sidekiq` or `python3-celery`. */
function external([worker, ...workerWords]: readonly string[], [adder, script]: readonly string[]): Library {
  return (url, marks) => {
    const env = { ...process.env, REDIS_URL: url, MARKS: marks, PYTHONDONTWRITEBYTECODE: '1' };
    const options = { cwd: import.meta.dirname, env };
    const child = spawn(worker, workerWords, { ...options, detached: true });
    onTestFinished(() => void process.kill(-child.pid!, 'SIGKILL'));

    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
    onTestFailed(() => console.log(output.replace(/x{100,}/g, 'x').slice(-5_000)));

    const add = async (first: number, end: number): Promise<void> => {
      const { code, errors } = await outcomeOf(adder, [script, String(first), String(end)], options);
      expect(code, errors).toBe(0);
    };
    return { add };
  };
}

function queueAt(url: string, name = 'mail'): Queue {
  const queue = new Queue(name, { connection: { url } });
  onTestFinished(() => queue.close());
  return queue;
}

async function addJobs(queue: Queue, count: number, data: unknown): Promise<void> {
  const bulk = Array(Math.min(count, 500)).fill({ name: 'job', data });
  for (let added = 0; added < count; added += bulk.length) await queue.addBulk(bulk);
}

const bullmq: Library = (url, marks) => {
  const queue = queueAt(url);
  const failOnce = async ({ data: { id, text } }): Promise<void> => {
    const mark = join(marks, String(id));
    if (existsSync(mark)) return writeFileSync(`${mark}.done`, String(text.length));

    writeFileSync(mark, '');
    await pause(100);
    throw new Error(`the first attempt fails: ${text}`);
  };
  const worker = new Worker(queue.name, failOnce, { connection: { url }, concurrency: 4 });
  onTestFinished(() => worker.close(true));

  const add = async (first: number, end: number): Promise<void> => {
    for (let id = first; id < end; id++)
      await queue.add('job', { id, text: 'x'.repeat(textBytes) }, { attempts: 2, backoff: 1_000 });
  };
  return { add };
};

const libraries: Readonly<Record<string, Library>> = {
  BullMQ: bullmq,
  Sidekiq: external(['sidekiq', '-r', './sidekiqJobs.rb', '-c', '4'], ['ruby', 'sidekiqJobs.rb']),
  Celery: external(
    ['/usr/bin/python3', '-m', 'celery', '-A', 'celeryJobs', 'worker', '-c', '4'],
    ['/usr/bin/python3', 'celeryJobs.py'],
  ),
};

test.each(Object.keys(libraries))(
  '%s loses no large job that fails once while leaders are killed',
  patience,
  async (name) => {
    const processes = await startPeers();
    const marks = join(processes.folder, 'marks');
    mkdirSync(marks);
    // Sidekiq loses a job with a broken connection in Redis too, so the clients use a fourth peer, which leads nothing.
    const { redis } = await processes.startPeer('d');
    const { add } = libraries[name](`redis://${redis}`, marks);

    const killLeaderAt = async (job: number): Promise<void> => {
      await until(`job ${job}`, async () => existsSync(join(marks, String(job))) || undefined, 120_000);
      const leader = await processes.leader();
      await leader.kill();
      await processes.leader();
      await leader.start();
      await processes.untilWhole();
    };
    for (let first = 0; first < rounds * jobsPerRound; first += jobsPerRound)
      await Promise.all([add(first, first + jobsPerRound), killLeaderAt(first + jobsPerRound / 2)]);

    const isDone = (file: string): boolean =>
      file.endsWith('.done') && Number(readFileSync(join(marks, file))) === textBytes;
    await expect
      .poll(() => readdirSync(marks).filter(isDone).length, { timeout: 120_000, interval: 500 })
      .toBe(rounds * jobsPerRound);
  },
);

test(`BullMQ drains a queue of ${drainedJobs} jobs`, patience, async () => {
  const processes = await startPeers();
  const queue = queueAt(`redis://${processes.peers[1].redis}`);
  await addJobs(queue, drainedJobs, 1);
  expect(await queue.getWaitingCount()).toBe(drainedJobs);

  await queue.drain();

  expect(await queue.getWaitingCount()).toBe(0);
  expect(await queue.getJob('7777')).toBeUndefined();
});

test(
  'splits by size divide queues from each other, and one queue only above the ceiling (SCRIPT-8)',
  patience,
  async () => {
    const processes = await startPeers('--split-bytes', '2000000');
    const [{ redis, http }] = processes.peers;
    const [mail, news] = ['mail', 'news'].map((name) => queueAt(`redis://${redis}`, name));
    const borders = async (): Promise<string[]> => (await processes.status())!.cells.slice(1).map(({ from }) => from);
    const conditions = async (): Promise<string> => (await fetch(`http://${http}/conditions`)).text();
    const slowly = { timeout: 240_000, interval: 1_000 };
    const text = 'x'.repeat(100_000);

    await addJobs(news, 15, text);
    await addJobs(mail, 90, text);
    await expect.poll(borders, slowly).toEqual(['bull:mail;']);
    await expect.poll(conditions, slowly).toContain('cell-size/');
    await pause(10_000);
    expect(await borders()).toEqual(['bull:mail;']);

    await addJobs(mail, 90, text);
    await expect.poll(borders, slowly).toContainEqual(expect.stringMatching(/^bull:mail:\d/));
  },
);
