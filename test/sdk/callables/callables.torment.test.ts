import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Random } from '../../../src/foundation/base/index.ts';
import type { AppReport } from '../../../src/management/httpApi/index.ts';
import { noteDelay } from '../../fixtures/delay.ts';
import { bedForTest, testMsMax } from '../../fixtures/testBed/bedForTest.ts';
import { eventually } from '../../fixtures/testBed/dataChecks.ts';
import type { TestBed } from '../../fixtures/testBed/testBed.ts';
import { CounterApp, counterFiles, counterNames, type Release } from './counterApp.ts';
import { CounterLoad } from './counterLoad.ts';
import { expectIsolated } from './isolationCheck.ts';
import type { Call } from './loadProgram.ts';

const recoveryGoalMs = 5_000;
const balancingMsMax = 120_000;
const imbalanceMax = 1.3;
/** The time over which the calls of each instance are counted. */
const windowMs = 15_000;
const options = { timeout: testMsMax };

async function deploy({ first, machines }: TestBed, name: string, release: Release): Promise<CounterApp> {
  const folder = join(first.home, name);
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(await counterFiles(release))) writeFileSync(join(folder, file), text);

  expect(await first.selfman(`deploy ./${name}`, 300_000)).toContain('is live');
  for (const machine of machines) await eventually(() => machine.request(name, '/'));

  return new CounterApp(name, (path, body) => first.request(name, path, body));
}

async function start(): Promise<{ bed: TestBed; app: CounterApp }> {
  const bed = bedForTest();
  await bed.startSystem();

  return { bed, app: await deploy(bed, 'first', { version: 1, instances: 3 }) };
}

async function instancesOf({ first }: TestBed): Promise<AppReport['instances']> {
  const reports: AppReport[] = JSON.parse(await first.selfman('apps --json'));

  return reports.find(({ name }) => name === 'first')!.instances;
}

function callsByOwner(calls: readonly Call[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { reply } of calls) counts.set(reply!.owner, (counts.get(reply!.owner) ?? 0) + 1);

  return counts;
}

function untilThreeOwners(load: CounterLoad): Promise<void> {
  return eventually(async () => expect(callsByOwner(await load.nextRound()).size).toBe(3));
}

/** Waits until three instances are left, all of one release. Returns the methods that are called then. */
async function methodsAfterRollout(bed: TestBed, load: CounterLoad): Promise<string[]> {
  await eventually(async () => {
    const instances = await instancesOf(bed);

    expect(instances.map(({ state }) => state)).toEqual(['ready', 'ready', 'ready']);
    expect(new Set(instances.map(({ release }) => release)).size).toBe(1);
  }, 120_000);

  const calls = await load.nextRound();

  return [...new Set(calls.map(({ reply }) => reply!.method))].sort();
}

test('all names respond after the loss of a machine that owns ranges and leads', options, async () => {
  const { bed, app } = await start();
  const victim = bed.machine('c');
  const load = await CounterLoad.start(app, [bed.first, bed.machine('b')]);
  await untilThreeOwners(load);

  await bed.first.selfman('hold lead');
  await eventually(() => bed.first.selfman('lead selfman:store:first.data: c'));

  // A peer that has only just joined may get its instance later, and that one its ranges.
  await eventually(async () => {
    const instances = await instancesOf(bed);
    const owners = callsByOwner(await load.nextRound());

    expect(instances.filter(({ id }) => owners.has(id)).map(({ peer }) => peer)).toContain(victim.name);
  }, balancingMsMax);
  expect((await victim.status()).cells.map(({ leader }) => leader)).toEqual([victim.name]);
  expect(load.failures).toEqual([]);

  const lossMs = Date.now();
  await victim.powerOff();
  const firsts = await load.nextRound();
  const recoveryMs = Math.max(...firsts.map(({ endMs }) => endMs)) - lossMs;
  noteDelay('callable components after a power loss', recoveryMs, recoveryGoalMs);

  await pause(2 * recoveryGoalMs);
  await load.stopAndVerify();

  // An ingress fails the requests that it has passed to the lost machine. Status 500 would be a failed call.
  expect(load.failures.filter(({ error }) => error!.startsWith('500'))).toEqual([]);
  expect(load.failures.filter(({ startMs }) => startMs > lossMs + Math.max(recoveryMs, recoveryGoalMs))).toEqual([]);
});

test('a release with an upgrade and a new call fails no call, nor does its rollback', options, async () => {
  const { bed, app } = await start();
  const load = await CounterLoad.start(app, bed.machines);
  await untilThreeOwners(load);

  await deploy(bed, app.name, { version: 2, instances: 3 });
  expect(await methodsAfterRollout(bed, load)).toEqual(['add', 'append']);

  await bed.first.selfman('rollback first', 300_000);
  expect(await methodsAfterRollout(bed, load)).toEqual(['add']);

  await load.stopAndVerify();
  expect(load.failures).toEqual([]);
});

test('an application with the same type and names cannot reach the components of another', options, async () => {
  const { bed, app } = await start();
  const load = await CounterLoad.start(app, bed.machines);
  await load.nextRound();

  await expectIsolated(app, await deploy(bed, 'second', { version: 1, instances: 2 }));

  await load.stopAndVerify();
  expect(load.failures).toEqual([]);
});

test('a fourth instance gets its share of a skewed load within two minutes, and why explains it', options, async () => {
  const { bed, app } = await start();
  // By Zipf's law: the first name gets 14 % of the calls, 25 times as many as the last.
  const skewed = counterNames.flatMap((name, rank) => Array<string>(Math.round(50 / (rank + 2))).fill(name));
  const load = await CounterLoad.start(app, bed.machines, new Random(1).shuffle(skewed));
  await untilThreeOwners(load);
  await pause(windowMs);
  const earlier = callsByOwner(load.since(0));

  const scaledMs = Date.now();
  await bed.first.selfman('scale first web=4');

  const expectBalanced = async (): Promise<string[]> => {
    const calls = load.since(Date.now() - windowMs);
    const counts = callsByOwner(calls);
    const ratio = Math.max(...counts.values()) / (calls.length / 4);
    expect(counts.size).toBe(4);
    expect(ratio).toBeLessThanOrEqual(imbalanceMax);

    console.log(`after ${Date.now() - scaledMs} ms the busiest has ${ratio.toFixed(2)} times the mean calls`);
    return [...counts.keys()];
  };
  const owners = await eventually(expectBalanced, scaledMs + balancingMsMax - Date.now());

  const fourth = owners.find((owner) => !earlier.has(owner));
  const explanation = new RegExp(`counter: .* to .*${fourth}\\b.* from .*because it has [\\d.]+ times the mean load`);
  await eventually(async () => expect(await bed.first.selfman('why first')).toMatch(explanation));

  await pause(windowMs);
  await expectBalanced();

  await load.stopAndVerify();
  expect(load.failures).toEqual([]);
});
