import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { readme } from '../fixtures/checkout.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { expectNotes, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { Load } from '../fixtures/testBed/load.ts';
import { untilAllDirect } from '../fixtures/testBed/pathChecks.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

/* The lines of the README on the test bed, with a Django application and PostgreSQL. */

async function deployAndLoad(bed: TestBed): Promise<Load> {
  cpSync(join(import.meta.dirname, '../databases/frameworks/django'), join(bed.first.home, 'django'), {
    recursive: true,
  });
  await bed.first.run(readme('selfman deploy ./chat').replace('./chat', './django'));
  await untilCopiesFollow(bed.first);

  const load = new Load(bed, 'django');
  await load.untilMore();

  return load;
}

/** Turns the machine of the primary off until the others take writes, and then on again. */
async function losePrimary(bed: TestBed, load: Load): Promise<void> {
  const [database] = await untilCopiesFollow(bed.first);
  const primary = bed.machine(database!.primary);

  await primary.powerOff();
  await load.untilMore();

  await primary.powerOn();
  await load.untilMore();

  const [recovered] = await untilCopiesFollow(primary);
  expect(recovered!.term).toBeGreaterThan(database!.term);
}

async function expectNothingLost(bed: TestBed, load: Load): Promise<void> {
  const acknowledged = await load.stop();

  for (const machine of bed.machines) await expectNotes(machine, 'django', acknowledged);
}

test('no acknowledged write is lost with the machine of the primary', { timeout: testMsMax }, async () => {
  const bed = bedForTest();
  await bed.installSystem();
  const load = await deployAndLoad(bed);

  await losePrimary(bed, load);

  await expectNothingLost(bed, load);
});

test('no acknowledged write is lost in an upgrade from 5f65bcea that closes the firewalls', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest({ isOpen: true });
  const current = await bed.pack();
  await bed.installSystem(builtCommit('5f65bcea'));
  const load = await deployAndLoad(bed);

  for (const machine of bed.machines) {
    await machine.upgrade(current);
    await load.untilMore();
    await untilCopiesFollow(machine);
  }

  await untilAllDirect(bed);
  bed.network.closeFirewalls();
  await load.untilMore();

  await losePrimary(bed, load);

  await expectNothingLost(bed, load);
});
