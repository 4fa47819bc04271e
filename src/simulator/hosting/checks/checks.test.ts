import { describe, expect, test } from 'vitest';
import { idOfRecord } from '../../../apps/hosting/index.ts';
import { VirtualProcess } from '../../../sdk/virtualTime/index.ts';
import { putOf, systemRecords } from '../../../store/records/index.ts';
import { appName, databaseName } from '../applications.ts';
import { deployShop } from '../hostingRun.ts';
import { HostingWorld } from '../hostingWorld.ts';
import { Commands } from '../operators/commands.ts';
import { Checks } from './checks.ts';

const timeout = 600_000;

describe('the checks catch', { timeout }, () => {
  const { apps, data, workflows } = systemRecords;
  const recordOf = (world) => data.at(idOfRecord(world.database(databaseName)));
  const deleteOf = ({ key }) => ({ kind: 'delete', keys: [key] });

  /** Returns the violations after a machine has sent the command that `commandOf` returns. */
  async function violationsOf(commandOf) {
    const world = new HostingWorld(1);
    new Checks(world);

    await world.run(async () => {
      await deployShop(world);
      const command = await commandOf(world);

      const node = world.machines.find(({ name }) => name !== world.workflows()[0]?.owner.peer);
      const caller = { node, process: new VirtualProcess('mutant', world.scheduler, world.random) };
      await new Promise((done) => world.records.call(caller, { command, timeoutMs: 5_000, tag: 0 }, done));
    });

    return [...world.log.violations];
  }

  test.each([
    [
      'OPS-1: the database was replaced without a restore',
      (world) => putOf(recordOf(world), { ...world.database(databaseName), lineage: 'other' }),
    ],
    ['OPS-11: shop.db was deleted', (world) => deleteOf(recordOf(world))],
    ['OPS-11: shop was removed', () => deleteOf(apps.at(appName))],
    [
      'OPS-9: a former owner has written the record of a workflow',
      async (world) => {
        await new Commands(world, 1).restoreStore('store', Date.now());
        await world.until(() => world.workflows()[0]?.owner);

        const [record] = world.workflows();
        return putOf(workflows.at(record.id), { ...record, messages: ['late'] });
      },
    ],
  ])('%s', async (violation, commandOf) => {
    expect(await violationsOf(commandOf)).toEqual([violation]);
  });
});
