/** Job queues on three peers, beside other servers: `npm run bench -- jobs`. It writes `results/jobs.md`. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { builtCommit } from '../test/fixtures/builtCommit.ts';
import { cpuSecondsOf, type Phase, type Phases, type Server } from './jobs/phase.ts';
import { runSidekiq } from './jobs/sidekiq.ts';
import { startOneRedis, startPeers, startReplicatedValkey } from './shared/clusters.mjs';
import { requirePackages } from './shared/packages.mjs';
import { printed, writeResult } from './shared/report.mjs';
import { machineOf, median } from './store/lab.mjs';
import { startPostgres } from './wiki/postgres.mjs';

const jobs = 5_000;
const backlogJobs = 200_000;
const usualRounds: Rounds = { warmUp: 2, measured: 3 };
/** So many rounds in a row have about one checkpoint. */
const roundsInBlock = 4;
const cpuBlocks: Rounds = { warmUp: 1, measured: 3 };
const released = '36fe1ad8';
const cpuRatioMax = 0.5;

interface Rounds {
  readonly warmUp: number;
  readonly measured: number;
}

interface Comparison {
  readonly title: string;
  readonly beside: string;
  /** The phases to show, each with the lowest ratio that is wanted, if there is one. */
  readonly goals: Readonly<Record<string, number | undefined>>;
  readonly rounds?: Rounds;
  runOurs(): Promise<Phases>;
  runOther(): Promise<Phases>;
}

requirePackages(['redis', 'sidekiq', 'valkey']);
execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--no-save'], {
  cwd: join(import.meta.dirname, '../test/redis/libraries'),
});
const { addJobs, addToReplicated, runBullmq } = await import('./jobs/bullmq.ts');
const { runPgBoss } = await import('./jobs/pgBoss.ts');

const rows: (string | number)[][] = [];
const goals: object[] = [];

/** Returns our CPU time for all measured rounds, divided by the other's. */
async function compare(comparison: Comparison): Promise<number> {
  const { title, beside, goals: ratiosMin, rounds = usualRounds, runOurs, runOther } = comparison;
  const all: { ours: Phases; other: Phases }[] = [];
  while (all.length < rounds.warmUp + rounds.measured) all.push({ ours: await runOurs(), other: await runOther() });
  const measured = all.slice(rounds.warmUp);

  for (const [phase, least] of Object.entries(ratiosMin)) {
    const ratios = all.map(({ ours, other }) => Number((ours[phase]!.rate / other[phase]!.rate).toFixed(2)));
    const figure = median(ratios.slice(rounds.warmUp));
    const ours = cellsOf(measured.map((round) => round.ours[phase]!));
    const other = cellsOf(measured.map((round) => round.other[phase]!));

    rows.push([`${title}, ${phase}`, ...ours, beside, ...other, figure, ratios[0]!]);
    if (least === undefined) continue;

    goals.push({
      what: `${title}, ${phase}, beside ${beside}`,
      figure,
      goal: `at least ${least}`,
      isMet: figure >= least,
    });
  }

  const cpuOf = (side: 'ours' | 'other'): number =>
    measured.flatMap((round) => Object.values(round[side])).reduce((sum, { cpuMicros }) => sum + cpuMicros, 0);
  return Number((cpuOf('ours') / cpuOf('other')).toFixed(2));
}

function cellsOf(phases: readonly Phase[]): number[] {
  return [median(phases.map(({ rate }) => rate)), median(phases.map(({ cpuMicros }) => cpuMicros))].map(Math.round);
}

interface Started {
  readonly addresses: readonly string[];
  cpuSeconds(): number;
  stop(): Promise<void>;
}

/** Of several peers, clients get one that does not lead at the start. */
async function using(starting: Promise<Started>, run: (server: Server) => Promise<unknown>): Promise<void> {
  const started = await starting;
  const url = `redis://${started.addresses[1] ?? started.addresses[0]}`;

  try {
    await run({ url, cpuSeconds: () => started.cpuSeconds() });
  } finally {
    await started.stop();
  }
}

/** Returns the means of several rounds without a pause, as under steady load. */
async function runBlock(server: Server): Promise<Phases> {
  const all: Phases[] = [];
  while (all.length < roundsInBlock) all.push(await runBullmq(server, 'short', jobs));

  const meanOf = (phase: string): Phase => ({
    rate: all.length / all.reduce((sum, round) => sum + 1 / round[phase]!.rate, 0),
    cpuMicros: all.reduce((sum, round) => sum + round[phase]!.cpuMicros, 0) / all.length,
  });
  return { adding: meanOf('adding'), working: meanOf('working') };
}

/** Both systems are new, so that neither has compiled more of its code. */
async function compareWithReleased(selfman: Server, old: Server): Promise<void> {
  const figure = await compare({
    title: 'BullMQ',
    beside: released,
    rounds: cpuBlocks,
    goals: { adding: undefined, working: undefined },
    runOurs: () => runBlock(selfman),
    runOther: () => runBlock(old),
  });

  const what = `BullMQ, CPU of a job, of that of ${released}`;
  goals.push({ what, figure, goal: `at most ${cpuRatioMax}`, isMet: figure <= cpuRatioMax });
}

async function compareWithTwoDisks(selfman: Server): Promise<void> {
  await using(startReplicatedValkey(folder), (valkey) =>
    compare({
      title: 'BullMQ',
      beside: 'Valkey with a replica',
      goals: { adding: undefined },
      runOurs: () => addToReplicated(selfman, jobs),
      runOther: () => addToReplicated(valkey, jobs),
    }),
  );

  const postgres = await startPostgres(folder, 7730);
  const server = { url: postgres.url, cpuSeconds: () => cpuSecondsOf(postgres.processes.map(({ pid }) => pid)) };
  await compare({
    title: 'BullMQ',
    beside: 'pg-boss with a standby',
    goals: { adding: undefined, working: undefined },
    runOurs: () => runBullmq(selfman, 'short', jobs),
    runOther: () => runPgBoss(server, jobs),
  }).finally(postgres.stop);
}

async function compareWithRedis(selfman: Server, redis: Server): Promise<void> {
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
}

async function compareWithBacklog(selfman: Server): Promise<void> {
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
  `${machineOf(folder)} Three peers. Redis has \`appendfsync always\` and no replica. ` +
  'Valkey has that setting and a replica, and each bulk is followed by `WAIT 1 0` and `WAITAOF 1 1 0`. ' +
  'pg-boss 10 runs on PostgreSQL with a synchronous standby: it inserts, fetches and deletes 50 jobs with one statement each. ' +
  'The clients share the machine, and connect to a peer that does not lead at the start. ' +
  'BullMQ adds jobs in bulks of 50, and one worker runs 50 at once. Sidekiq has 25 threads. ' +
  `A round has ${jobs.toLocaleString('en')} empty jobs with 100 bytes of data. ` +
  `Medians of ${usualRounds.measured} rounds, after ${usualRounds.warmUp} in which the peers compile their code. CPU is that of the servers. ` +
  `This build and ${released} take turns in blocks of ${roundsInBlock} rounds. The first block is left out, and the ratio of CPU is that of the sums of ${cpuBlocks.measured}.`;

try {
  const oldFolder = join(folder, released);
  const oldCheckout = builtCommit(released);
  mkdirSync(oldFolder);

  await using(startPeers(folder), async (selfman) => {
    await using(startPeers(oldFolder, 7660, [], oldCheckout), (old) => compareWithReleased(selfman, old));
    await using(startOneRedis(folder), (redis) => compareWithRedis(selfman, redis));
    await compareWithTwoDisks(selfman);
    await compareWithBacklog(selfman);
  });
} finally {
  rmSync(folder, { recursive: true });
}

const columns = ['work', 'jobs/s', 'CPU µs/job', 'beside', 'jobs/s', 'CPU µs/job', 'ratio', 'ratio in the first round'];
const seconds = Math.round((performance.now() - startedMs) / 1_000);
const report = [{ title: 'Job queues' }, { method, columns, rows, goals }, 'npm run bench -- jobs', seconds] as const;
console.log(printed(...report));
await writeResult(new URL('./results/', import.meta.url), 'jobs', ...report);
