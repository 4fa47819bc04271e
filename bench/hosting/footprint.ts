import { join } from 'node:path';
import { builtCommit } from '../../test/fixtures/builtCommit.ts';
import { root } from '../../test/fixtures/checkout.ts';
import { reportOf } from '../../test/fixtures/containers/projects.ts';
import { until } from '../../test/fixtures/peers/processes.ts';
import { deployJournal } from '../../test/fixtures/testBed/journalApp.ts';
import { commandMsMax } from '../../test/fixtures/testBed/terminal.ts';
import type { TestBed } from '../../test/fixtures/testBed/testBed.ts';
import { median } from '../store/lab.mjs';
import { goal, pause } from './deployedApps.mjs';
import { bareStartsMs } from './footprint/bareStarts.ts';
import { type Cost, type Costs, kinds, measureCosts, ownKinds } from './footprint/processCosts.ts';
import { withTestBed } from './testBedApp.mjs';

const release = '36fe1ad8';
const settleSeconds = 60;
const seconds = 30;
const wakeCount = 7;
const deployedAtOnce = 5;

const namesOf = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${prefix}${i}`);
const awakeApps = namesOf('awake', 5);
const sleepingApps = namesOf('asleep', 25);

async function deployAll({ first }: TestBed, apps: readonly string[], more = ''): Promise<void> {
  for (let from = 0; from < apps.length; from += deployedAtOnce)
    await Promise.all(apps.slice(from, from + deployedAtOnce).map((app) => deployJournal(first, app, more)));
}

async function idleCosts(bed: TestBed): Promise<Costs> {
  await bed.first.selfman('status --wait', commandMsMax);
  await pause(1_000 * settleSeconds);

  return measureCosts(bed, seconds);
}

function withTenApps(checkout: string): Promise<Costs> {
  return withTestBed({}, async (bed: TestBed) => {
    await bed.startSystem(checkout);
    await deployAll(bed, namesOf('app', 10));

    return idleCosts(bed);
  });
}

async function untilAsleep({ first }: TestBed, app: string): Promise<void> {
  const isAsleep = async () => {
    const { sleep, services } = await reportOf(first, app);
    return (sleep === 'asleep' && services.some(({ data }) => data?.isAsleep)) || undefined;
  };

  await until(`the sleep of ${app}`, isAsleep, commandMsMax);
}

async function withThirtyApps(bed: TestBed) {
  await bed.startSystem();
  await deployAll(bed, awakeApps);
  await deployAll(bed, sleepingApps, 'sleep: 5 s');
  await untilAsleep(bed, sleepingApps.at(-1)!);
  const costs = await idleCosts(bed);

  const wakesMs: number[] = [];
  for (const app of sleepingApps.slice(0, wakeCount)) {
    const beganMs = performance.now();
    await bed.first.request(app, '/', undefined, commandMsMax);
    wakesMs.push(performance.now() - beganMs);
    await untilAsleep(bed, app);
  }

  const bareMs = await bareStartsMs(bed, join(bed.first.home, awakeApps[0]!), wakeCount);
  return { costs, wakeMs: median(wakesMs), bareMs: median(bareMs) };
}

function rowsOf(system: string, costs: Costs) {
  const rowOf = (name: string, { processes, megabytes, percent, wakeUps }: Cost) => [
    `${system}: ${name}`,
    Number(processes.toFixed(1)),
    Math.round(megabytes),
    Number(percent.toFixed(1)),
    Math.round(wakeUps),
  ];

  return [
    ...kinds.filter((kind) => costs([kind]).processes > 0).map((kind) => rowOf(kind, costs([kind]))),
    rowOf("Selfman's own", costs(ownKinds)),
  ];
}

export const experiment = {
  title: 'What idle applications cost',

  async run() {
    const before = await withTenApps(builtCommit(release));
    const now = await withTenApps(root);
    const { costs, wakeMs, bareMs } = await withTestBed({}, withThirtyApps);

    const ratioOf = (name: keyof Cost): number => now(ownKinds)[name] / before(ownKinds)[name];
    const megabytes = Math.round(costs(kinds).megabytes);
    const addedMs = Math.round(wakeMs - bareMs);

    return {
      method: `Three peers on a test bed run Node applications, each with PostgreSQL and a kept folder. After ${settleSeconds} s without requests, all processes are watched for ${seconds} s. Figures are means for one peer. Memory is the proportional set size, so the three peers share the pages of their programs. A sleeping application answered after ${Math.round(wakeMs)} ms; started by hand, one after the other, its two programs needed ${Math.round(bareMs)} ms (medians of ${wakeCount}).`,
      columns: ['applications', 'processes', 'MB', '% of a core', 'wake-ups/s'],
      rows: [...rowsOf(`10 on ${release}`, before), ...rowsOf('10', now), ...rowsOf('30, of which 25 sleep', costs)],
      goals: [
        goal(`own CPU, of that of ${release}`, ratioOf('percent'), '≤ 0.33', ratioOf('percent') <= 1 / 3),
        goal(`own memory, of that of ${release}`, ratioOf('megabytes'), '≤ 0.6', ratioOf('megabytes') <= 0.6),
        goal('MB of all processes of a peer with 30 applications', megabytes, '≤ 1,024', megabytes <= 1_024),
        goal('ms that waking adds to the starts of the programs', addedMs, '≤ 1,000', addedMs <= 1_000),
      ],
    };
  },
};
