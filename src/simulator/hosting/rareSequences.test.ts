/** Sequences that the seeds seldom reach. */
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { appName, shopPlan, storePlan } from './applications.ts';
import { Checks } from './checks/checks.ts';
import { deployShop, runHostingSeed } from './hostingRun.ts';
import { HostingWorld } from './hostingWorld.ts';
import { quietMsMax } from './limits.ts';
import { Commands } from './operators/commands.ts';

/** Runs `body` after the first deployment, and expects that no check objects. */
async function simulate(body) {
  const world = new HostingWorld(1);
  const checks = new Checks(world);
  const commands = () => new Commands(world, quietMsMax);

  /** Begins a restore of the store, and cancels it in a step. */
  async function cancelRestore(step, mayAbandon) {
    void commands().restoreStore('store', Date.now());
    while (world.workflows()[0]?.step.text !== step) await pause(10);

    expect(await commands().cancel(([restore]) => restore, mayAbandon)).toEqual({ kind: 'done' });
  }

  const start = () => checks.starts.allow('start', () => commands().change('start'));

  await world.run(async () => {
    await deployShop(world, storePlan());
    await pause(10_000);
    await body({ world, commands, cancelRestore, start });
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
      const isLate = ({ caller, command }) => !caller.instance && (command.kind === 'put') === (late === 'its fence');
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
      if (caller.instance || command.kind !== 'transaction') return undefined;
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

test('a first deployment that is cancelled before its release command does not go live', async () => {
  const world = new HostingWorld(1);
  const commands = new Commands(world, quietMsMax);

  await world.run(async () => {
    await commands.setSecret('info');
    void commands.deploy(shopPlan({ schema: 1, isFaulty: false }));
    for (let ms = 0; ms < 10_000 && !world.app(appName).rollout; ms++) await pause(1);

    expect(world.runs(appName)).toEqual([]);
    expect(await commands.cancel(([deployment]) => deployment, false)).toEqual({ kind: 'done' });
    await pause(quietMsMax);
  });

  expect(world.app(appName).live).toBe(0);
});

test('seed 129772077: a faulty release becomes live while its service is paused', async () => {
  const { violations, limits } = await runHostingSeed(129772077, {});

  expect({ violations, limits }).toEqual({ violations: [], limits: [expect.stringContaining('was paused')] });
});
