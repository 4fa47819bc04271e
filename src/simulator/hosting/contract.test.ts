import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { hostingContract, storeContract } from '../../../test/contract/hosting.ts';
import { pointContract } from '../../../test/contract/points.ts';
import { checkRepository } from '../../../test/contract/repository.ts';
import {
  appName,
  databaseName,
  previewName,
  shopPlan,
  storeName,
  storePlan,
  volumeName,
  volumePlan,
} from './applications.ts';
import { watchWorkflows } from './checks/recordChanges.ts';
import { addVolume, deployShop } from './hostingRun.ts';
import { HostingWorld } from './hostingWorld.ts';
import { quietMsMax } from './limits.ts';
import { Commands } from './operators/commands.ts';
import { keepOrdering } from './operators/visitors.ts';
import { presentWrites } from './points/partContent.ts';
import { writeOf, writesIn } from './store/storeWrites.ts';

function modelOf(world) {
  const { ledger, backups } = world;
  const until = async (holds) => expect(await world.until(holds)).toBe(true);
  const commands = () => new Commands(world, quietMsMax);
  const database = () => world.database(databaseName);

  /** Returns the next commit of a database. The model of PostgreSQL commits all the time. */
  async function read(name = databaseName) {
    const marker = ledger.newEntry();
    const last = () => ledger.lastOf(world.database(name).lineage);
    await until(() => last()?.log[last().position - 1] > marker);

    return last();
  }

  return {
    write: () => read().then(({ log, position }) => log[position - 1]),
    has: async (id) => (await read()).log.includes(id),
    schemas: async () => ledger.migrationsUpTo(await read()).map(({ schema }) => schema),
    deploy: async (release) => (await commands().deploy(shopPlan(release))).kind === 'done',
    restore: async (atMs) => (await commands().restore('database', atMs)).kind === 'done',
    undoMs: async () => database().restore.undoMs,
    async deployCopy(rows) {
      await commands().deployPreview(shopPlan({ schema: 1, isFaulty: false }), quietMsMax);

      const { log } = await read(`${previewName}.db`);
      return rows.map((id) => log.includes(id));
    },
    async beginRestore(atMs) {
      await new Commands(world, 0).restore('database', atMs);
      return database().restore.peer;
    },
    untilRestored: () => until(() => database().restore.outcome && database().sync),
    async untilWhole() {
      await until(() => database().sync && backups.beganMsOf(database().lineage));
      return database().primary;
    },
    async whileDown(peer, meanwhile) {
      const machine = world.machines.find(({ name }) => name === peer);
      machine.crash();
      await meanwhile();
      machine.start();
    },
  };
}

function storeModelOf(world) {
  const writes = () => writesIn(storeName, world.history.stateAt(Date.now()));
  let messages = [];

  watchWorkflows(world, ({ ended }) => {
    messages = ended?.messages;
  });

  return {
    /** The instances write all the time. */
    async write() {
      const marker = world.ledger.newEntry();
      const find = () => [...writes()].find((write) => write > marker);
      expect(await world.until(find)).toBe(true);

      return find();
    },
    has: async (write) => writes().has(write),
    async writeLate(meanwhile) {
      const held = [];
      world.keys.intercept = ({ caller, command }) =>
        caller.instance && held.length === 0 ? (execute) => held.push({ command, execute }) : undefined;
      await world.until(() => held.length > 0);

      await meanwhile();
      held[0].execute();
      return writeOf(storeName, held[0].command.commands[0].key);
    },
    async restore(atMs) {
      const { kind } = await new Commands(world, quietMsMax).restoreStore('store', atMs);

      return kind === 'done' ? Date.parse(/To undo.* --at (\S+)/.exec(messages.join('\n'))[1]) : undefined;
    },
  };
}

function pointModelOf(world) {
  const commands = () => new Commands(world, quietMsMax);
  const newestPoint = () => world.points(appName).at(-1).number;

  return {
    /** The programs and their visitors write all the time. */
    async write() {
      const marker = world.ledger.writes.tick();
      const find = (kind) => world.ledger.writes.since(marker).find((one) => one.part === kind && one.acknowledged);
      const found = () => ['folder', 'database', 'store'].map(find);
      expect(await world.until(() => found().every(Boolean))).toBe(true);

      return found();
    },
    has: async (writes) => writes.map((write) => presentWrites(world, write.part).includes(write)),
    takePoint: () => commands().takePoint().then(newestPoint),
    async restore(number) {
      const { kind } = await commands().restoreApp({ kind: 'point', number });

      return kind === 'done' ? newestPoint() : undefined;
    },
    async withoutPrimary(meanwhile) {
      const machine = world.machines.find(({ name }) => name === world.volume(volumeName).primary);
      machine.crash();
      await pause(30_000);
      await meanwhile();

      machine.start();
      await pause(30_000);
    },
  };
}

test.each(Object.entries(hostingContract))('%s', async (_, run) => {
  const world = new HostingWorld(1);
  await world.run(async () => {
    await deployShop(world);
    await run(modelOf(world));
  });

  expect([...world.log.violations]).toEqual([]);
});

test.each(Object.entries(storeContract))('%s', async (_, run) => {
  const world = new HostingWorld(1);
  await world.run(async () => {
    await deployShop(world, storePlan());
    await run(storeModelOf(world));
  });

  expect([...world.log.violations]).toEqual([]);
});

test.each(Object.entries(pointContract))('%s', async (_, run) => {
  const world = new HostingWorld(1);
  addVolume(world);

  await world.run(async () => {
    await deployShop(world, volumePlan({ image: 1 }));
    void keepOrdering(world);
    await run(pointModelOf(world));
  });

  expect([...world.log.violations]).toEqual([]);
});

test('the repository keeps, lists and removes snapshots', () => {
  const world = new HostingWorld(1);

  return world.run(() => checkRepository(world.repository.open(undefined), world.directory));
});
