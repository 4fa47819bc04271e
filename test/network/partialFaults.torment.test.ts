import { expect, test } from 'vitest';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { expectNotes, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { Load } from '../fixtures/testBed/load.ts';
import { untilAllDirect, untilPaths } from '../fixtures/testBed/pathChecks.ts';
import { deployNotes } from '../fixtures/testBed/systemCheck.ts';

test('paths change if a link drops only some packets', { timeout: testMsMax }, async () => {
  const bed = bedForTest();
  await bed.startSystem();
  await deployNotes(bed);

  const { primary: to, copies } = (await untilCopiesFollow(bed.first)).find(({ kind }) => kind === 'folder')!;
  const from = copies[0]!.peer;
  const load = new Load(bed, 'notes');

  const faults = [
    { packets: 'tcp dport 7401 tcp flags == syn', path: 'dial-back' },
    { packets: 'tcp dport 7401', path: 'dial-back' },
    { packets: 'meta length gt 1400', path: 'forwarded' },
  ] as const;
  for (const { packets, path } of faults) {
    bed.network.cutOneWay(from, to, packets);
    await untilPaths(bed, [{ from, to, path }]);
    await load.untilMore();

    const { warnings } = await bed.machine(from).status();
    expect(warnings!.some((text) => text.includes('goes through'))).toBe(path === 'forwarded');

    bed.network.heal();
    await untilAllDirect(bed);
  }

  await expectNotes(bed.first, 'notes', await load.stop());
});
