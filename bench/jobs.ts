/** Job queues on three peers, beside one Redis: `npm run bench -- jobs`. It writes `results/jobs.md`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Phase, Phases, Server } from './jobs/phase.ts';
import { runSidekiq } from './jobs/sidekiq.ts';
import { startOneRedis, startPeers } from './shared/clusters.mjs';
import { requirePackages } from './shared/packages.mjs';
import { printed, writeResult } from './shared/report.mjs';
import { machineOf, median } from './store/lab.mjs';

const jobs = 5_000;
const backlogJobs = 200_000;
const rounds = 3;
const warmUpRounds = 2;

interface Comparison {
  readonly title: string;
  readonly beside: string;
  /** The lowest ratio that is wanted, by phase. */
  readonly goals: Readonly<Record<string, number>>;
  runOurs(): Promise<Phases>;
  runOther(): Promise<Phases>;
}

requirePackages(['redis', 'sidekiq']);
execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--no-save'], {
  cwd: join(import.meta.dirname, '../test/redisLibraries'),
});
const { addJobs, runBullmq } = await import('./jobs/bullmq.ts');

const rows: (string | number)[][] = [];
const goals: object[] = [];

async function compare({ title, beside, goals: ratiosMin, runOurs, runOther }: Comparison): Promise<void> {
  const all: { ours: Phases; other: Phases }[] = [];
  while (all.length < warmUpRounds + rounds) all.push({ ours: await runOurs(), other: await runOther() });
  const measured = all.slice(warmUpRounds);

  for (const [phase, least] of Object.entries(ratiosMin)) {
    const ratios = all.map(({ ours, other }) => Number((ours[phase]!.rate / other[phase]!.rate).toFixed(2)));
    const figure = median(ratios.slice(warmUpRounds));
    const ours = cellsOf(measured.map((round) => round.ours[phase]!));
    const other = cellsOf(measured.map((round) => round.other[phase]!));

    rows.push([`${title}, ${phase}`, ...ours, beside, ...other, figure, ratios[0]!]);
    goals.push({
      what: `${title}, ${phase}, beside ${beside}`,
      figure,
      goal: `at least ${least}`,
      isMet: figure >= least,
    });
  }
}

function cellsOf(phases: readonly Phase[]): number[] {
  return [median(phases.map(({ rate }) => rate)), median(phases.map(({ cpuMicros }) => cpuMicros))].map(Math.round);
}

async function compareAll(selfman: Server, redis: Server): Promise<void> {
  await compare({
    title: 'BullMQ',
    beside: 'Redis',
    goals: { adding: 0.4, working: 0.33 },
    runOurs: () => runBullmq(selfman, 'short', jobs),
    runOther: () => runBullmq(redis, 'short', jobs),
  });

  await compare({
    title: 'Sidekiq',
    beside: 'Redis',
    goals: { working: 0.6 },
    runOurs: () => runSidekiq(selfman, jobs),
    runOther: () => runSidekiq(redis, jobs),
  });

  await addJobs(selfman, 'long', backlogJobs);
  await compare({
    title: `BullMQ with a backlog of ${backlogJobs.toLocaleString('en')}`,
    beside: 'an empty queue',
    goals: { adding: 0.8, working: 0.8 },
    runOurs: () => runBullmq(selfman, 'long', jobs),
    runOther: () => runBullmq(selfman, 'short', jobs),
  });
}

const startedMs = performance.now();
const folder = mkdtempSync(join(process.cwd(), 'bench-data-'));
const method =
  `${machineOf(folder)} Three peers, and one Redis with \`appendfsync always\` and no replica. ` +
  'The clients share the machine, and connect to a peer that does not lead at the start. ' +
  'BullMQ adds jobs in bulks of 50, and one worker runs 50 at once. Sidekiq has 25 threads. ' +
  `A round has ${jobs.toLocaleString('en')} empty jobs with 100 bytes of data. ` +
  `Medians of ${rounds} rounds, after ${warmUpRounds} in which the peers compile their code. CPU is that of the servers.`;

const peers = await startPeers(folder);
const redis = await startOneRedis(folder);
try {
  await compareAll(
    { url: `redis://${peers.addresses[1]}`, cpuSeconds: () => peers.cpuSeconds() },
    { url: `redis://${redis.addresses[0]}`, cpuSeconds: () => redis.cpuSeconds() },
  );
} finally {
  await Promise.all([peers.stop(), redis.stop()]);
  rmSync(folder, { recursive: true });
}

const columns = ['work', 'jobs/s', 'CPU µs/job', 'beside', 'jobs/s', 'CPU µs/job', 'ratio', 'ratio in the first round'];
const seconds = Math.round((performance.now() - startedMs) / 1_000);
const report = [{ title: 'Job queues' }, { method, columns, rows, goals }, 'npm run bench -- jobs', seconds] as const;
console.log(printed(...report));
await writeResult(new URL('./results/', import.meta.url), 'jobs', ...report);
