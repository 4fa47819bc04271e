import { afterEach, expect, test, vi } from 'vitest';
import { AppController } from '../../apps/hosting/appController.ts';
import { idOfRecord } from '../../apps/hosting/index.ts';
import { VirtualProcess } from '../../sdk/virtualTime/index.ts';
import { putOf, systemRecords } from '../../store/records/index.ts';
import { PostgresModel } from '../models/index.ts';
import { Checks } from './checks.ts';
import { deployFirst, runHostingSeed } from './hostingRun.ts';
import { HostingWorld } from './hostingWorld.ts';
import { commandNames } from './operators.ts';

const seedsMax = 300;
const timeout = 900_000;

afterEach(() => vi.restoreAllMocks());

/** Runs seeds until `isEnough`. Returns the violated invariants, and the pairs of commands that have overlapped. */
async function search(isEnough) {
  const found = { invariants: new Set(), overlaps: new Set() };

  for (let seed = 1; seed <= seedsMax && !isEnough(found); seed++) {
    const { violations, overlaps } = await runHostingSeed(seed);
    for (const text of violations) found.invariants.add(text.split(':')[0]);
    for (const pair of overlaps) found.overlaps.add(pair);
  }

  return found;
}

async function expectViolation(invariant) {
  const { invariants } = await search((found) => found.invariants.has(invariant));

  expect([...invariants]).toContain(invariant);
}

test('the seeds keep the invariants, and overlap each pair of commands', { timeout }, async () => {
  const pairs = (commandNames.length * (commandNames.length + 1)) / 2;
  const { invariants, overlaps } = await search((found) => found.overlaps.size === pairs);

  expect([...invariants]).toEqual([]);
  expect(overlaps.size).toBe(pairs);
});

test('a seed repeats exactly, and another one differs', async () => {
  const first = await runHostingSeed(7, {});

  expect(await runHostingSeed(7, {})).toEqual(first);
  expect((await runHostingSeed(8)).traceHash).not.toBe(first.traceHash);
});

test('OPS-1 catches a database that is replaced without a restore', async () => {
  const world = new HostingWorld(1);
  new Checks(world);

  await world.run(async () => {
    await deployFirst(world);
    const caller = { node: world.machines[0], process: new VirtualProcess('mutant', world.scheduler, world.random) };
    const command = putOf(systemRecords.data.at(idOfRecord(world.database)), { ...world.database, lineage: 'other' });
    await new Promise((done) => world.records.call(caller, { command, timeoutMs: 5_000, tag: 0 }, done));
  });

  expect([...world.log.violations]).toEqual(['OPS-1: the database was replaced without a restore']);
});

test('OPS-1 catches commits that wait for no standby', { timeout }, async () => {
  const { follow } = PostgresModel.prototype;
  vi.spyOn(PostgresModel.prototype, 'follow').mockImplementation(function (order) {
    const isNamed = order.record.sync !== '' && order.record.next === '';
    follow.call(this, isNamed ? { ...order, record: { ...order.record, sync: '', isAlone: true } } : order);
  });

  await expectViolation('OPS-1');
});

test.each(['OPS-6', 'OPS-7'])('%s catches a manager that stops after the first release', { timeout }, async (name) => {
  const { reconcile } = AppController.prototype;
  vi.spyOn(AppController.prototype, 'reconcile').mockImplementation(function (input) {
    return input.apps[0]?.app.live ? [] : reconcile.call(this, input);
  });

  await expectViolation(name);
});
