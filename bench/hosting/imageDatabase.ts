import { startWithImages } from '../../test/fixtures/containers/containerBed.ts';
import { deployFiles, instanceOf, runIn } from '../../test/fixtures/containers/projects.ts';
import type { Machine } from '../../test/fixtures/testBed/machine.ts';
import { commandMsMax } from '../../test/fixtures/testBed/terminal.ts';
import type { TestBed } from '../../test/fixtures/testBed/testBed.ts';
import { median } from '../store/lab.mjs';
import { goal } from './deployedApps.mjs';
import { withTestBed } from './testBedApp.mjs';

const databases = ['host', 'image'] as const;
const loads = { 'TPC-B': '', 'select only': '--select-only' } as const;
const rounds = 7;
const warmUpRounds = 1;
const seconds = 5;
const scale = 8;
const ratioMin = 0.9;

const compose = `services:
  host: { image: "postgres:15", environment: [POSTGRES_PASSWORD=pw], x-selfman: { store: host } }
  image: { image: "postgres:15", environment: [POSTGRES_PASSWORD=pw] }
  client: { image: "postgres:15", entrypoint: [sleep, infinity], init: true }`;

type Round = Record<(typeof databases)[number], number>;

function pgbench(machine: Machine, database: string, options: string): Promise<string> {
  return runIn(machine, 'bank', 'client', `pgbench ${options} postgres://postgres:pw@${database}`);
}

/** Both primaries run on the machine of the client. */
async function deployBoth(bed: TestBed): Promise<void> {
  const { first } = bed;
  await startWithImages(bed, { 'postgres:15': 'postgres' });
  await deployFiles(first, 'bank', { 'compose.yaml': compose });
  await first.selfman('status --wait', commandMsMax);

  const { peer } = await instanceOf(first, 'bank', 'client');
  for (const { service, primary, hasImage = false } of await first.data()) {
    if (hasImage !== (service === 'image')) throw new Error(`${service} has the wrong programs`);
    if (primary !== peer) await first.selfman(`apps promote bank.${service} ${peer}`);
    if (databases.some((name) => name === service))
      await pgbench(first, service, `--initialize --quiet --scale=${scale}`);
  }

  await first.selfman('status --wait', commandMsMax);
}

async function inTurns(machine: Machine, load: string): Promise<readonly Round[]> {
  const results: Round[] = [];

  for (let round = 0; round < warmUpRounds + rounds; round++) {
    const result = { host: 0, image: 0 };
    for (const database of round % 2 === 0 ? databases : databases.toReversed()) {
      const output = await pgbench(machine, database, `${load} --no-vacuum --client=8 --time=${seconds}`);
      result[database] = Number(/^tps = (\S+)/m.exec(output)![1]);
    }
    results.push(result);
  }

  return results.slice(warmUpRounds);
}

async function compare(bed: TestBed) {
  await deployBoth(bed);
  const rows = [];
  const goals = [];

  for (const [name, load] of Object.entries(loads)) {
    const results = await inTurns(bed.first, load);
    const ratios = results.map(({ host, image }) => image / host);
    const rates = databases.map((database) => Math.round(median(results.map((one) => one[database]))));
    const ratio = median(ratios);

    rows.push([name, ...rates, Math.min(...ratios), Math.max(...ratios)]);
    goals.push(goal(`${name}: of the rate with the host's programs`, ratio, `≥ ${ratioMin}`, ratio >= ratioMin));
  }

  return {
    method: `Three peers on a test bed run two managed databases with Debian's PostgreSQL 15, one with the host's programs and one from an image. pgbench runs in a container beside both primaries, with 8 clients at scale ${scale} for ${seconds} s. Medians of ${rounds} rounds in alternating order.`,
    columns: ['transactions/s', ...databases, 'lowest ratio', 'highest ratio'],
    rows,
    goals,
  };
}

export const experiment = {
  title: "A managed database from an image beside one with the host's programs",
  run: () => withTestBed({}, compare),
};
