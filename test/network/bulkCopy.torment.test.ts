import { expect, test } from 'vitest';
import { sized } from '../fixtures/size.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { deployNotes } from '../fixtures/testBed/systemCheck.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

const megabytes = sized({ small: 200, large: 1_000 });
const requests = 10;
const copyMsMax = 400_000;

/** Returns the figures that an election or a failover would change. */
async function leadership(bed: TestBed) {
  const statuses = await Promise.all(bed.machines.map((machine) => machine.status()));
  const cells = statuses.flatMap((status) => [...status.cells, status.reservedCell]);
  const reports = await bed.first.data();

  return {
    cells: cells.map((cell) => ({ leader: cell?.leader, elections: cell?.copy?.elections })),
    data: reports.map(({ service, primary, term }) => ({ service, primary, term })),
  };
}

test.each(['folder', 'database'])(
  `copying ${megabytes} MB of a %s at 100 Mbit/s causes no election and no failover`,
  async (kind) => {
    const bed = bedForTest();
    await bed.network.shapeAll({ megabitsPerSecond: 100 });
    await bed.startSystem();
    await deployNotes(bed);

    const reports = await untilCopiesFollow(bed.first);
    const { primary, copies } = reports.find((report) => report.kind === kind)!;
    const before = await leadership(bed);

    for (let i = 0; i < requests; i++) {
      await bed.first.request('notes', `/fill/${kind}`, String(megabytes / requests), copyMsMax);
    }

    await eventually(async () => {
      for (const { peer } of copies) expect(bed.network.sentBytes(primary, peer)).toBeGreaterThan(megabytes * 1e6);
    }, copyMsMax);
    await untilCopiesFollow(bed.first, copyMsMax);

    expect(await leadership(bed)).toEqual(before);
  },
  testMsMax,
);
