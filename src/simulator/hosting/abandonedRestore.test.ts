/** Sequences after `cancel --abandon` that are too long for the seeds to find often. */
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { appName, storePlan } from './applications.ts';
import { Checks } from './checks/checks.ts';
import { Commands } from './commands.ts';
import { deployShop } from './hostingRun.ts';
import { HostingWorld } from './hostingWorld.ts';
import { quietMsMax } from './limits.ts';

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
