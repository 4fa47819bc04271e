/** Sequences that the seeds seldom reach. */
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { hasEnded, stoppingStoresOf } from '../../apps/hosting/index.ts';
import { isUnderWay } from '../../management/httpApi/index.ts';
import * as systemObserver from '../../peer/process/maintenance/systemObserver.ts';
import { PointTaker } from '../../peer/process/points/pointTaker.ts';
import { probeMs, probeRetryMs } from '../../peer/process/repository/index.ts';
import { StoreUser } from '../../peer/process/storeRestore/storeUser.ts';
import * as pendingChanges from '../../peer/process/workflows/pendingChanges.ts';
import { restoreFenceKey } from '../../sdk/appSdk/core/index.ts';
import { storePrefixOf, systemRecords } from '../../store/records/index.ts';
import { appName, shopPlan, storeName, storePlan, volumeName, volumePlan, wikiDataName } from './applications.ts';
import { savedAppName, savedSystem } from './backups/savedSystemModel.ts';
import { Checks } from './checks/checks.ts';
import { addVolume, deployShop, deployWiki, setBackupPolicy } from './hostingRun.ts';
import { HostingWorld } from './hostingWorld.ts';
import { quietMsMax } from './limits.ts';
import { Commands } from './operators/commands.ts';
import { keepOrdering } from './operators/visitors.ts';
import { presentWrites } from './points/partContent.ts';
import { DataModel } from './runner/dataModel.ts';
import { migrationCommand } from './runner/migration.ts';
import { isMark, writesIn } from './store/storeWrites.ts';

const absenceMs = 70_000;

/** Runs `body` after the first deployment, and expects that no check objects. */
async function simulate(body, plan = storePlan()) {
  const world = new HostingWorld(1);
  if (plan.services.some(({ keep }) => keep !== undefined)) addVolume(world);

  const checks = new Checks(world);
  const commands = () => new Commands(world, quietMsMax);

  /** Begins a restore of the store, and cancels it in a step. A fence that keeps it in that step arrives afterwards. */
  async function cancelRestore(step, mayAbandon) {
    const held = [];
    const isHeld = ({ kind }) => kind === 'fenceStore' && step === 'saves the present state';
    world.keys.intercept = ({ command }) => (isHeld(command) ? (write) => held.push(write) : undefined);

    void commands().restoreStore('store', Date.now());
    while (world.workflows()[0]?.step.text !== step) await pause(10);

    expect(await commands().cancel(([restore]) => restore, mayAbandon)).toEqual({ kind: 'done' });
    world.keys.intercept = () => undefined;
    for (const write of held) write();
  }

  const start = () => checks.starts.allow('start', () => commands().change('start'));

  await world.run(async () => {
    await deployShop(world, plan);
    await pause(10_000);
    await body({ world, checks, commands, cancelRestore, start });
  });

  expect([...world.log.violations]).toEqual([]);
}

const stopOwnersIn = (world) => world.app(appName).stops.map(({ owner }) => owner);

test('a cancelled restore keeps the stop of an abandoned one', () =>
  simulate(async ({ world, cancelRestore }) => {
    await cancelRestore('replaces the keys', true);
    await cancelRestore('saves the present state', false);

    expect(stopOwnersIn(world)).toEqual(['store shop.cache']);
  }));

test('a cancelled restore leaves no stop of its own after apps start has accepted an abandoned one', () =>
  simulate(async ({ world, commands, cancelRestore, start }) => {
    await cancelRestore('replaces the keys', true);
    await pause(30_000);
    await start();

    await commands().change('stop');
    await cancelRestore('saves the present state', false);

    expect(stopOwnersIn(world)).toEqual(['operator']);
  }));

test.each(['its fence', 'its first change'])(
  'the owner of an abandoned restore changes no key after apps start: %s is late',
  (late) =>
    simulate(async ({ world, commands, start }) => {
      const held = [];
      const isLate = ({ caller, command }) =>
        !caller.instance && !isMark(command) && command.kind === (late === 'its fence' ? 'put' : 'transaction');
      world.keys.intercept = (message) =>
        held.length === 0 && isLate(message) ? (write) => held.push(write) : undefined;

      void commands().restoreStore('store', Date.now());
      while (held.length === 0) await pause(10);

      expect(await commands().cancel(([restore]) => restore, true)).toEqual({ kind: 'done' });
      expect(await start()).toEqual({ kind: 'done' });

      held[0]()();
      await pause(10_000);
    }),
);

test('a component is restored only once, although its owner returns after its events have expired', () =>
  simulate(async ({ world, commands }) => {
    const atMs = Date.now();
    await pause(10_000);

    world.keys.intercept = ({ caller, command }) => {
      if (caller.instance || command.kind !== 'transaction' || isMark(command)) return undefined;
      world.keys.intercept = () => undefined;

      return (execute) => {
        execute();
        for (const machine of world.machines) machine.crash();
      };
    };
    void commands().restoreStore('component', atMs);
    await world.until(() => world.machines.every(({ isRunning }) => !isRunning));
    const [{ id }] = world.workflows();

    await pause(150_000);
    for (const machine of world.machines) machine.start();

    await world.until(() => world.workflows().length === 0);
    expect(world.endedWorkflow(id).state).toBe('done');
  }));

test('a cancelled rollback leaves the secrets of the live release', () =>
  simulate(async ({ world, commands }) => {
    await commands().setSecret('rotated');
    const { secrets } = world.app(appName);

    void commands().rollback();
    for (let ms = 0; ms < 10_000 && !world.app(appName).rollout.rolledBackBy; ms++) await pause(1);
    expect(await commands().cancel(([rollback]) => rollback, false)).toEqual({ kind: 'done' });

    expect(world.app(appName).secrets).toEqual(secrets);
  }));

/** Begins deployments with the schemas 3, 4 and 5 behind a migration. Returns the order in which their releases came. */
async function deployInTurns({ world, commands }, pauseMs) {
  const deployments = [];
  await commands().deploy(shopPlan({ schema: 1, isFaulty: false }));

  // Without its primary the migration waits.
  const hold = vi.spyOn(DataModel.prototype, 'primaryOf').mockReturnValue(undefined);
  onTestFinished(() => hold.mockRestore());
  void commands().deploy(shopPlan({ schema: 2, isFaulty: false }));
  await world.until(() => world.runs(appName).some(({ id, state }) => id.startsWith('prepare') && state === 'begun'));

  for (const schema of [3, 4, 5]) {
    deployments.push(commands().deploy(shopPlan({ schema, isFaulty: false })));
    await pause(pauseMs);
  }

  hold.mockRestore();
  await Promise.all(deployments);
  return world
    .app(appName)
    .releases.slice(-3)
    .map(({ prepare }) => prepare);
}

/** The waiting deployments poll, so the pause between their starts decides which of them first sees the claim free. */
async function ordersOfDeployments() {
  const orders = new Set();
  for (const pauseMs of [1_130, 1_290, 1_410, 1_470])
    await simulate(async (context) => orders.add(String(await deployInTurns(context, pauseMs))));

  return [...orders];
}

test('OPS-12: waiting deployments keep their order', async () => {
  const inOrder = String([3, 4, 5].map(migrationCommand));
  expect(await ordersOfDeployments()).toEqual([inOrder]);

  const mutant = vi.spyOn(pendingChanges, 'turnProblemOf').mockReturnValue(undefined);
  onTestFinished(() => mutant.mockRestore());
  expect(await ordersOfDeployments()).not.toEqual([inOrder]);
});

test('a first deployment that is cancelled before its release command does not go live', async () => {
  const world = new HostingWorld(1);
  const commands = new Commands(world, quietMsMax);

  await world.run(async () => {
    await commands.setSecret('info');
    void commands.deploy(shopPlan({ schema: 1, isFaulty: false }));
    for (let ms = 0; ms < 10_000 && !world.app(appName).rollout; ms++) await pause(1);

    expect(world.runs(appName)).toEqual([]);
    expect(await commands.cancel((all) => all.find(({ kind }) => kind === 'deployment'), false)).toEqual({
      kind: 'done',
    });
    await pause(quietMsMax);
  });

  expect(world.app(appName).live).toBe(0);
});

const restoreDuring = (fault) =>
  simulate(async ({ world }) => {
    const [{ peer }] = world.records.read(systemRecords.placements.at(appName)).instances;
    const absent = world.machines.find(({ name }) => name === peer);
    const atMs = Date.now();
    absent[fault](absenceMs);

    // The restore stays in its last step until the machine has been back for a while.
    world.keys.intercept = ({ caller, command }) => {
      if (caller.instance || command.kind !== 'transaction' || !world.workflows()[0]?.step.isPastReturn)
        return undefined;
      return (execute) => void pause(Math.max(0, atMs + absenceMs + 5_000 - Date.now())).then(() => execute()());
    };

    await pause(10_000);
    const request = { store: storeName, atMs, target: { store: storeName } };
    const client = { by: 'an operator', left: new AbortController().signal, say: async () => undefined };
    const other = world.machines.find((machine) => machine !== absent);
    const begun = await other.request(({ operations }) => operations.restoreStore(request, client));

    await world.until(() => world.workflows().length === 0);
    expect(world.endedWorkflow(begun.value).state).toBe('done');
    expect(Date.now() - atMs).toBeGreaterThan(absenceMs);
    expect([...world.log.limits]).toEqual([]);
  });

test.each(['cut', 'pause'])('OPS-10: no instance writes after a %s that ends during a restore', restoreDuring);

/** The network holds a write of an instance until `isDue` holds for the restore, which is undefined after its end. */
const restoreWithLateWrite = (isDue) =>
  simulate(async ({ world, commands }) => {
    const atMs = Date.now();
    const held = [];
    world.keys.intercept = ({ caller }) =>
      caller.instance && held.length === 0 ? (write) => held.push(write) : undefined;
    await world.until(() => held.length > 0);

    const restored = commands().restoreStore('store', atMs);
    const restore = () => world.workflows().find(({ kind }) => kind === 'store-restore');
    while (restore() === undefined) await pause(10);
    while (!isDue(restore())) await pause(1);

    held[0]();
    expect(await restored).toEqual({ kind: 'done' });
  });

test.each([
  ['during', (restore) => restore.step.isPastReturn, 'OPS-10: an instance has written'],
  ['after', (restore) => restore === undefined, 'OPS-14'],
])('OPS-14: a write that the network has held has no effect %s a restore', async (_, isDue, violation) => {
  await restoreWithLateWrite(isDue);

  const mutant = vi.spyOn(StoreUser.prototype, 'fence').mockResolvedValue(undefined);
  onTestFinished(() => mutant.mockRestore());
  await expect(restoreWithLateWrite(isDue)).rejects.toMatchObject({
    actual: expect.arrayContaining([expect.stringContaining(violation)]),
  });
});

test('OPS-14: the application writes after a cancelled restore, although its fence arrives only then', () =>
  simulate(async ({ world, commands }) => {
    const held = [];
    world.keys.intercept = ({ command }) => (command.kind === 'fenceStore' ? (write) => held.push(write) : undefined);
    void commands().restoreStore('store', Date.now());
    await world.until(() => held.length > 0);

    expect(await commands().cancel(([restore]) => restore, false)).toEqual({ kind: 'done' });
    held[0]();

    const count = () => writesIn(storeName, world.history.stateAt(Date.now())).size;
    const before = count();
    expect(await world.until(() => count() > before)).toBe(true);
  }));

test('the stop of an abandoned restore outlasts the removal of its application', async () => {
  const world = new HostingWorld(1);
  const commands = () => new Commands(world, quietMsMax);

  await world.run(async () => {
    await deployShop(world, storePlan());
    void commands().restoreStore('store', Date.now());
    while (!world.workflows()[0]?.step.isPastReturn) await pause(10);
    await commands().cancel(([restore]) => restore, true);

    expect(await world.machines[0].request(({ apps }) => apps.remove(appName, 'ann'))).toMatchObject({ ok: true });
    await new Commands(world, 20_000).deploy(storePlan());
  });

  expect(world.app(appName).rollout.to).toBe(2);
  expect(stopOwnersIn(world)).toEqual(['store shop.cache']);
});

test('OPS-10: a recovery leaves an application stopped whose store was saved in the middle of a restore', async () => {
  const world = new HostingWorld(1);
  const fence = Buffer.from(storePrefixOf(`${savedAppName}.cache`) + restoreFenceKey);
  const keys = vi.spyOn(savedSystem, 'keysOf').mockImplementation(async function* () {
    yield { key: fence, value: Buffer.alloc(0), expiresAtMs: undefined };
  });
  onTestFinished(() => keys.mockRestore());

  await world.run(async () => {
    await world.until(() => world.consensus.isAvailable);
    expect(await new Commands(world, quietMsMax).recover()).toEqual({ kind: 'done' });
  });

  expect(stoppingStoresOf(world.app(savedAppName))).toEqual([`${savedAppName}.cache`]);
});

test('a folder returns to its absent primary when its restore on another peer is cancelled', async () => {
  const world = new HostingWorld(1);
  const checks = new Checks(world);
  const folder = () => world.folder(wikiDataName);

  await world.run(async () => {
    await setBackupPolicy(world);
    await deployWiki(world);
    const { primary } = folder();
    const holder = world.machines.find(({ name }) => name === primary);
    holder.crash();
    await pause(15_000);

    await new Commands(world, 0).restore('folder', Date.now());
    expect(folder().primary).not.toBe(primary);
    expect(
      await new Commands(world, quietMsMax).cancel((all) => all.find(({ kind }) => kind !== 'deployment'), false),
    ).toEqual({ kind: 'done' });

    holder.start();
    await checks.settle();
    expect(folder().primary).toBe(primary);
  });

  expect([...world.log.violations]).toEqual([]);
});

test('a faulty release that becomes live while its service is paused counts as a known limit', async () => {
  const world = new HostingWorld(1);
  const checks = new Checks(world);
  const commands = () => new Commands(world, quietMsMax);

  await world.run(async () => {
    await deployShop(world);
    await commands().setPaused(true);
    await commands().deploy(shopPlan({ schema: 1, isFaulty: true }));
    await commands().setPaused(false);

    world.isQuiet = true;
    await checks.settle();
  });

  expect([...world.log.violations]).toEqual([]);
  expect([...world.log.limits]).toEqual([expect.stringContaining('was paused')]);
});

test('BACKUP-21: all idle parts show a repository that has vanished, and their times stand still', async () => {
  const world = new HostingWorld(1);
  const readParts = async () => (await world.machines[0].request(({ backups }) => backups.report())).value.parts;
  const timesIn = (parts) => parts.map(({ savedMs }) => savedMs);

  await world.run(async () => {
    await new Commands(world, quietMsMax).setPolicy('backup: { repository: /repository, keep: 2 }');
    await pause(90_000);
    world.repository.failureShare = 1;
    await pause(5_000);
    const before = await readParts();
    expect(before.map(({ problem }) => problem)).toEqual([undefined, undefined]);

    await pause(probeMs);
    const during = await readParts();
    expect(during.map(({ problem }) => problem)).toEqual(before.map(() => expect.stringContaining('does not answer')));
    expect(timesIn(during)).toEqual(timesIn(before));

    world.repository.failureShare = 0;
    await pause(probeRetryMs + 10_000);
    const [, store] = await readParts();
    expect(store).toMatchObject({ kind: 'store', problem: undefined });
    expect(store.lagMs).toBeLessThan(probeMs);
  });
});

function delayPoints(ms) {
  const { take } = PointTaker.prototype;
  const delay = vi.spyOn(PointTaker.prototype, 'take').mockImplementation(function () {
    return pause(ms).then(() => take.call(this));
  });

  onTestFinished(() => delay.mockRestore());
}

test('OPS-7: the old release of a stopped application starts if the point of a deployment is late', () =>
  simulate(async ({ world, checks, commands }) => {
    await commands().change('stop');
    await pause(5_000);

    delayPoints(absenceMs);
    void checks.starts.allow('deploy', () => commands().deploy(storePlan()));
    await pause(15_000);

    expect(world.app(appName).rollout.guard.stage).toBe('saving');
    expect(world.stage.ready(appName, 'web')).toBe(2);
  }));

test('OPS-7: a service with a volume that waits for a late point raises a condition', () =>
  simulate(
    async ({ world, checks, commands }) => {
      checks.serving.start();
      delayPoints(absenceMs);
      void commands().deploy(volumePlan({ image: 2 }));
      await pause(absenceMs / 2);

      expect(world.stage.ready(appName, 'web')).toBe(0);
    },
    volumePlan({ image: 1 }),
  ));

test('a point has all data although the store was away while it waited for the primaries', () =>
  simulate(
    async ({ world, commands }) => {
      const taken = commands().takePoint();
      while (world.volume(volumeName).hold === undefined) await pause(1);

      for (const machine of world.machines) machine.pause(11_000);

      expect(await taken).toEqual({ kind: 'done' });
      expect(world.points(appName)).toMatchObject([{ uncovered: [] }]);
    },
    volumePlan({ image: 1 }),
  ));

test.each([
  ['web', 'takes its migration back', false],
  ['admin', 'takes the migration of web back', false],
  ['mailer', 'keeps the data, which clients have reached', true],
])('POINT-2: a release whose %s fails %s', (faulty, _, isKept) =>
  simulate(
    async ({ world, checks, commands }) => {
      void keepOrdering(world);
      await pause(5_000);
      await world.until(() => world.runs(appName).every(hasEnded));

      expect(await commands().deploy(volumePlan({ image: 2, migrates: true, faulty }))).toMatchObject({
        kind: 'failed',
      });
      world.isQuiet = true;
      await checks.settle();

      for (const part of ['folder', 'database', 'store']) {
        const authors = presentWrites(world, part).map(({ author }) => `${author.kind} of v${author.task.release}`);
        expect(authors).toContain('client of v1');
        expect(authors.includes('instance of v2'), part).toBe(isKept);
      }
    },
    volumePlan({ image: 1 }),
  ),
);

test('OPS-1: a restore closes a connection of selfman proxy before it saves the present state, and refuses another', () =>
  simulate(
    async ({ world, commands }) => {
      await commands().takePoint();
      const session = commands().openSession(absenceMs);
      await pause(3_000);

      const restored = commands().restoreApp({ kind: 'point', number: 1 });
      await world.until(() => world.app(appName).isStopped);

      expect(await commands().openSession(1_000)).toMatchObject({ kind: 'refused' });
      expect(await restored).toEqual({ kind: 'done' });
      await session;
      expect(presentWrites(world, 'database').filter(({ author }) => author.kind === 'session')).toEqual([]);
    },
    volumePlan({ image: 1 }),
  ));

test('short failures during the slow restarts of other peers do not revert an upgrade', () =>
  simulate(async ({ world, commands }) => {
    const restartMs = 120_000;
    const startsMs = new Map();
    const isStarting = (name) => performance.now() - startsMs.get(name) < restartMs;

    const spy = vi.spyOn(systemObserver, 'ownProblems').mockImplementation(async (name) => {
      const [first, ...later] = world.upgrade().peers;
      const restarting = later.find(({ state }) => state === 'restarting')?.name;
      if (restarting !== undefined && !startsMs.has(restarting)) startsMs.set(restarting, performance.now());

      const isDisturbed = name === first.name && isStarting(restarting) && performance.now() % 30_000 < 5_000;
      return isDisturbed || isStarting(name) ? [{ id: 'probe', text: 'a request gets no response' }] : [];
    });
    onTestFinished(() => spy.mockRestore());

    await commands().upgrade('good', false);
    await world.until(() => !isUnderWay(world.upgrade()), 10 * restartMs);

    expect(startsMs.size).toBe(2);
    expect(world.upgrade()).toMatchObject({ phase: 'done' });
  }));
