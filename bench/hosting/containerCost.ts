import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { deployFiles, reportOf, writeFiles } from '../../test/fixtures/containers/projects.ts';
import { Registry } from '../../test/fixtures/containers/registry.ts';
import { buildImage } from '../../test/fixtures/containers/testImages.ts';
import { until } from '../../test/fixtures/peers/processes.ts';
import type { Machine } from '../../test/fixtures/testBed/machine.ts';
import type { TestBed } from '../../test/fixtures/testBed/testBed.ts';
import { requirePackages } from '../shared/packages.mjs';
import { median } from '../store/lab.mjs';
import { goal } from './deployedApps.mjs';
import { withTestBed } from './testBedApp.mjs';

const apps = ['process', 'container'] as const;
const rounds = 9;
const warmUpRounds = 2;
const laterMsMax = 1_000;
const ratioMin = 0.8;
const server =
  "process.on('SIGTERM', () => process.exit()); require('http').createServer((_, response) => response.end('ok')).listen(process.env.PORT);";

type Round = Record<(typeof apps)[number], number>;

/** The image has the Node of this machine, with its libraries. */
async function deployBoth(bed: TestBed): Promise<void> {
  const context = join(bed.folder, 'context');
  const libraries = execFileSync('ldd', [process.execPath], { encoding: 'utf8' }).match(/\/\S+/g)!;
  for (const path of [process.execPath, ...libraries]) cpSync(path, join(context, path), { dereference: true });

  const Dockerfile = `FROM scratch\nCOPY . /\nEXPOSE 80\nCMD ["${process.execPath}", "/server.cjs"]`;
  writeFiles(context, { Dockerfile, 'server.cjs': server });
  await buildImage(context, join(bed.folder, 'image'));
  await (await new Registry(bed).start()).push(`dir:${bed.folder}/image`, 'server');

  await bed.startSystem();
  const fileWith = (field: string): string => `services: { web: { ${field}, instances: 1 } }`;
  await deployFiles(bed.first, 'process', {
    'selfman.yaml': fileWith('command: node server.cjs'),
    'server.cjs': server,
  });
  await deployFiles(bed.first, 'container', { 'selfman.yaml': fileWith('image: server') });
}

async function startMsOf(machine: Machine, app: string): Promise<number> {
  await machine.selfman(`apps stop ${app}`);
  await until('the stop', async () => (await reportOf(machine, app)).instances.length === 0 || undefined);

  const beganMs = performance.now();
  await machine.selfman(`apps start ${app}`);
  await machine.request(app, '/');

  return performance.now() - beganMs;
}

async function rateOf({ clients, host }: Machine, app: string): Promise<number> {
  const output = await clients.run(`wrk -t1 -c32 -d3s -H 'Host: ${app}.localhost' http://${host}/`);
  if (/Non-2xx|Socket errors/.test(output)) throw new Error(`requests have failed:\n${output}`);

  return Number(/Requests\/sec: +(\S+)/.exec(output)![1]);
}

async function inTurns(measure: (app: string) => Promise<number>): Promise<readonly Round[]> {
  const results: Round[] = [];

  for (let round = 0; round < warmUpRounds + rounds; round++) {
    const result = { process: 0, container: 0 };
    for (const app of round % 2 === 0 ? apps : apps.toReversed()) result[app] = await measure(app);
    results.push(result);
  }

  return results.slice(warmUpRounds);
}

async function compare(bed: TestBed) {
  await deployBoth(bed);
  const starts = await inTurns((app) => startMsOf(bed.first, app));
  const rates = await inTurns((app) => rateOf(bed.first, app));

  const medians = (all: readonly Round[]): number[] =>
    apps.map((app) => Math.round(median(all.map((one) => one[app]))));
  const laterMs = median(starts.map((one) => one.container - one.process));
  const ratio = median(rates.map((one) => one.container / one.process));

  return {
    method: `One peer on a test bed runs the same Node server as a process in a jail, and from an unpacked image. A start lasts from the command \`apps start\` to the first response. wrk sends requests through the ingress on 32 connections for 3 s. Medians of ${rounds} rounds in alternating order.`,
    columns: ['', ...apps],
    rows: [
      ['start, ms', ...medians(starts)],
      ['requests/s', ...medians(rates)],
    ],
    goals: [
      goal('ms that the container starts later', laterMs, `≤ ${laterMsMax}`, laterMs <= laterMsMax),
      goal('of the rate of the process', ratio, `≥ ${ratioMin}`, ratio >= ratioMin),
    ],
  };
}

export const experiment = {
  title: 'A container beside the same program as a process',
  run() {
    requirePackages(['wrk']);
    return withTestBed({ machines: 1 }, compare);
  },
};
