import { expect, test } from 'vitest';
import { hostingContract } from '../../../test/contract/hosting.ts';
import { Commands } from './commands.ts';
import { deployFirst } from './hostingRun.ts';
import { HostingWorld } from './hostingWorld.ts';
import { quietMsMax } from './limits.ts';

function modelOf(world) {
  const { ledger, backups } = world;
  const until = async (holds) => expect(await world.until(holds)).toBe(true);

  /** The model of PostgreSQL commits all the time. */
  async function write() {
    const later = Array.from({ length: 200 }, (_, i) => i + 1);
    const marker = ledger.newEntry();
    const find = () => later.map((offset) => marker + offset).find((entry) => ledger.acknowledgementOf(entry));
    await until(find);

    return find();
  }
  const read = async () => ledger.acknowledgementOf(await write());

  return {
    write,
    has: async (id) => (await read()).log.includes(id),
    schemas: async () => ledger.migrationsUpTo(await read()).map(({ schema }) => schema),
    deploy: async (release) => (await new Commands(world, quietMsMax).deploy(release)).kind === 'done',
    restore: async (atMs) => (await new Commands(world, quietMsMax).restore(atMs, () => undefined)).kind === 'done',
    async beginRestore(atMs) {
      await new Commands(world, 0).restore(atMs, () => undefined);
      return world.database.restore.peer;
    },
    untilRestored: () => until(() => world.database.restore.outcome && world.database.sync),
    async untilWhole() {
      await until(() => world.database.sync && backups.beganMsOf(world.database.lineage));
      return world.database.primary;
    },
    async whileDown(peer, meanwhile) {
      const machine = world.machines.find(({ name }) => name === peer);
      machine.crash();
      await meanwhile();
      machine.start();
    },
  };
}

test.each(Object.entries(hostingContract))('%s', async (_, run) => {
  const world = new HostingWorld(1);
  await world.run(async () => {
    await deployFirst(world);
    await run(modelOf(world));
  });

  expect([...world.log.violations]).toEqual([]);
});
