/** Seeds of the hosting world must catch each mutant of the product or of a model. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { AppController } from '../../src/apps/hosting/appController.ts';
import * as runRequests from '../../src/apps/hosting/jobs/runRequests.ts';
import * as guardSteps from '../../src/apps/hosting/points/guardSteps.ts';
import * as stops from '../../src/apps/hosting/stops.ts';
import { AppClients } from '../../src/apps/runner/links/index.ts';
import { success } from '../../src/foundation/base/index.ts';
import { rowOf } from '../../src/peer/health/index.ts';
import * as upgradeRecord from '../../src/peer/maintenance/upgradeRecord.ts';
import * as upgradeRules from '../../src/peer/maintenance/upgradeRules.ts';
import { LongOperations } from '../../src/peer/process/longOperations/index.ts';
import { StagedPart } from '../../src/peer/process/points/stagedParts.ts';
import { Previews } from '../../src/peer/process/previews/index.ts';
import * as storeKeys from '../../src/peer/process/records/storeKeys.ts';
import { RepositoryBackups, StoreRestore } from '../../src/peer/process/storeRestore/index.ts';
import * as claims from '../../src/peer/process/workflows/claims.ts';
import * as workflowStops from '../../src/peer/process/workflows/workflowStops.ts';
import { currentPlace } from '../../src/sdk/virtualTime/index.ts';
import { appName, volumePlan } from '../../src/simulator/hosting/applications.ts';
import { Checks } from '../../src/simulator/hosting/checks/checks.ts';
import { addVolume, deployShop, runHostingSeed } from '../../src/simulator/hosting/hostingRun.ts';
import { HostingWorld } from '../../src/simulator/hosting/hostingWorld.ts';
import { quietMsMax } from '../../src/simulator/hosting/limits.ts';
import { Commands } from '../../src/simulator/hosting/operators/commands.ts';
import { keepOrdering } from '../../src/simulator/hosting/operators/visitors.ts';
import { DatabaseHoldModel } from '../../src/simulator/hosting/points/databaseHoldModel.ts';
import { MountModel } from '../../src/simulator/hosting/points/mountModel.ts';
import { DataModel } from '../../src/simulator/hosting/runner/dataModel.ts';
import { IngressModel } from '../../src/simulator/hosting/runner/ingressModel.ts';
import { PostgresModel, SimulatedRunner } from '../../src/simulator/models/index.ts';
import { appStoresPrefixOf } from '../../src/store/records/index.ts';

const seedsMax = 60;
const timeout = 600_000;

afterEach(() => vi.restoreAllMocks());

/** Replaces a function by `mutant`, which gets the original before the arguments. */
function mutate(holder, name, mutant) {
  const original = holder[name];

  vi.spyOn(holder, name).mockImplementation(function (...args) {
    return mutant(original.bind(this), ...args);
  });
}

/** Runs seeds with these commands until each text has begun a violation. For a rare one, `firstSeed` saves the search. */
async function expectViolations(commands, texts, hasVolume = false, firstSeed = 1) {
  let missing = texts;

  for (let seed = firstSeed; seed < firstSeed + seedsMax && missing.length > 0; seed++) {
    const { violations } = await runHostingSeed(seed, { commands, hasVolume });
    missing = missing.filter((text) => !violations.some((one) => one.startsWith(text)));
  }

  expect(missing).toEqual([]);
}

describe('the seeds catch', { timeout }, () => {
  test('commits that wait for no standby', async () => {
    mutate(PostgresModel.prototype, 'follow', (follow, order) => {
      const isNamed = order.record.sync !== '' && order.record.next === '';
      follow(isNamed ? { ...order, record: { ...order.record, sync: '', isAlone: true } } : order);
    });

    await expectViolations(['scale'], ['OPS-1: a primary lacks']);
  });

  test('a conversion that leaves out the last write', async () => {
    mutate(DataModel.prototype, 'install', (install, record, log) => install(record, log.slice(0, -1)));

    await expectViolations(['convert'], ['OPS-1: a converted database lacks']);
  });

  test('restores that read the backups of another time', async () => {
    mutate(RepositoryBackups.prototype, 'fetch', (fetch, query, attempt) =>
      fetch({ ...query, atMs: query.atMs - 5_000 }, attempt),
    );

    await expectViolations(
      ['restore-store', 'restore-component'],
      ['OPS-1: a restore has not given its component', 'OPS-10: a restore has ended with other keys'],
    );
  });

  test('a cancellation that only reports success', async () => {
    mutate(LongOperations.prototype, 'cancel', async () => success(undefined));

    await expectViolations(['restore-database', 'cancel'], ['OPS-2: a restore has replaced the database']);
    await expectViolations(['restore-folder', 'cancel'], ['OPS-2: a restore has replaced the folder']);
  });

  test('a job that is run now although it still runs', async () => {
    mutate(runRequests, 'manualRunOf', (original, app, placed, ...rest) =>
      original(app, { ...placed, runs: [] }, ...rest),
    );

    await expectViolations(['run-job'], ['OPS-3: a run of shop.report']);
  });

  test('changes that wait for no claim', async () => {
    mutate(claims, 'waitProblemOf', () => undefined);

    await expectViolations(
      ['deploy', 'restore-database', 'restore-component'],
      ['OPS-4: two operations', 'OPS-4: a release command', 'OPS-4: a restore has discarded the migration'],
    );
  });

  test('an owner of a stop that ends all stops', async () => {
    mutate(stops, 'withoutStop', (_, app) => stops.withoutStops(app));

    await expectViolations(['stop', 'restore-store', 'preview'], ['OPS-5', 'OPS-10: preview was started']);
  });

  test('a manager that stops after the first release', async () => {
    mutate(AppController.prototype, 'reconcile', (reconcile, input) =>
      input.apps[0]?.app.live ? [] : reconcile(input),
    );

    await expectViolations(['deploy', 'scale'], ['OPS-6: the rollout', 'OPS-7: shop has another number']);
  });

  test('a table of conditions that misses a service without instances', async () => {
    const text = 'OPS-7: the application is down';
    mutate(SimulatedRunner.prototype, 'follow', (follow, order) =>
      follow(performance.now() > 60_000 ? { ...order, assignments: [] } : order),
    );

    const { violations } = await runHostingSeed(1, { commands: ['scale'] });
    expect(violations.filter((one) => one.startsWith(text))).toEqual([]);

    mutate(rowOf({ id: 'service' }), 'find', () => []);
    await expectViolations(['scale'], [text]);
  });

  test('a restore of the store that does not stop the application', async () => {
    mutate(workflowStops, 'addStop', async () => true);
    mutate(StoreRestore.prototype, 'whenUnused', async () => undefined);

    await expectViolations(
      ['restore-store'],
      [
        'OPS-10: the application is not stopped',
        'OPS-10: an instance has written',
        'OPS-1: a restore discards a write',
      ],
    );
  });

  test('an ingress that forwards clients while its application falls asleep', async () => {
    mutate(AppClients.prototype, 'isHeld', () => false);

    await expectViolations(['visit'], ['SLEEP-1'], false, 39);
  });

  test('peers that restart for an upgrade out of turn', async () => {
    mutate(upgradeRules, 'nextStep', (nextStep, upgrade, own) => {
      const isInstalled = upgrade.phase === 'running' && upgradeRecord.entryOf(upgrade, own.name).state === 'installed';
      return isInstalled ? { kind: 'mark', state: 'restarting' } : nextStep(upgrade, own);
    });

    await expectViolations(['upgrade'], ['UP-4']);
  });

  test('an upgrade that is done when its first peer has restarted', async () => {
    mutate(upgradeRecord, 'withState', (withState, upgrade, name, state) =>
      state === 'restarting' ? { ...upgrade, phase: 'done' } : withState(upgrade, name, state),
    );

    await expectViolations(['upgrade'], ['UP-6: a faulty package']);
  });

  test('a preview that runs the jobs of production, and deletes its keys', async () => {
    mutate(Previews.prototype, 'mark', (mark, name, plan, request) => mark(name, plan, { ...request, runsJobs: true }));
    mutate(storeKeys, 'deleteStoreKeys', (original, root) => original(root, appStoresPrefixOf(appName)));

    await expectViolations(['preview'], ['OPS-11: a job of production', 'OPS-1: a peer has changed keys']);
  });

  test('a database that accepts clients while a restore closes it', async () => {
    mutate(PostgresModel.prototype, 'follow', (follow, order) =>
      follow({ ...order, record: { ...order.record, restore: undefined } }),
    );

    await expectViolations(['restore-database'], ['PG-19']);
  });
});

describe('the seeds with a volume catch', { timeout }, () => {
  const clientLost = 'POINT-2: an automatic undo has discarded a write of another client';

  test.each([
    ['volume', MountModel],
    ['database', DatabaseHoldModel],
  ])('a %s whose hold ends before the other parts are marked', async (_, model) => {
    vi.spyOn(model.prototype, 'isHolding', 'get').mockReturnValue(false);

    await expectViolations(['point'], ['POINT-1: a point has a write, and lacks one'], true);
  });

  test('an automatic undo after the writes of clients', async () => {
    mutate(guardSteps, 'afterFailure', (afterFailure, app, ...rest) => {
      const guard = app.rollout.guard && { ...app.rollout.guard, obstacle: undefined };
      return afterFailure({ ...app, rollout: { ...app.rollout, guard } }, ...rest);
    });

    const world = new HostingWorld(1);
    const checks = new Checks(world);
    addVolume(world);

    // Its worker starts, and fails, only after clients are admitted. Few seeds have an order in that moment.
    await world.run(async () => {
      await deployShop(world, volumePlan({ image: 1 }));
      for (let buyers = 0; buyers < 3; buyers++) void keepOrdering(world);
      await new Commands(world, quietMsMax).deploy(volumePlan({ image: 2, faulty: 'mailer' }));

      world.isQuiet = true;
      await checks.settle();
    });

    expect([...world.log.violations]).toContain(clientLost);
  });

  test('an ingress that forwards clients on a closed route', async () => {
    mutate(IngressModel.prototype, 'follow', (follow, order) =>
      follow({ ...order, routes: order.routes.map((route) => ({ ...route, isClosed: undefined })) }),
    );

    await expectViolations(['deploy'], [clientLost], true, 21);
  });

  test('a failed release that leaves its volume to the former image', async () => {
    mutate(guardSteps, 'afterFailure', (afterFailure, ...args) => ({ ...afterFailure(...args), ahead: undefined }));

    await expectViolations(['deploy'], ['POINT-4'], true);
  });

  test('a restore that replaces only the store', async () => {
    mutate(StagedPart.prototype, 'replace', async () => undefined);

    await expectViolations(['point', 'restore-app'], ['POINT-1: a restore has left another'], true);
  });

  test('an undo point that marks the store where the first point did', async () => {
    const marks = new WeakMap();
    mutate(RepositoryBackups.prototype, 'mark', async (mark) => {
      const { scheduler } = currentPlace.getStore().process;
      if (!marks.has(scheduler)) marks.set(scheduler, await mark());

      return marks.get(scheduler);
    });

    await expectViolations(['point', 'restore-app'], ['OPS-1: the undo point of a restore lacks a write'], true);
  });
});
