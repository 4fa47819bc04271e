import { expect, test } from 'vitest';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, expectNotes, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { Load } from '../fixtures/testBed/load.ts';
import { deployNotes } from '../fixtures/testBed/systemCheck.ts';

test('a machine can be switched off as soon as its peer has left', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 4 });
  await bed.startSystem();
  await deployNotes(bed);

  const reports = await untilCopiesFollow(bed.first);
  const leaver = bed.machine(reports.find(({ kind }) => kind === 'folder')!.primary);
  const other = bed.machines.find((machine) => machine !== leaver)!;
  const load = new Load(bed, 'notes');
  await load.untilMore(5);

  await leaver.selfman('leave', 180_000);
  await leaver.powerOff();
  expect((await other.data()).map(({ primary }) => primary)).not.toContain(leaver.name);

  const acknowledged = await load.stop();
  const lines = await eventually(() => other.request('notes', '/lines'));
  expect(JSON.parse(lines)).toEqual(expect.arrayContaining(acknowledged));
  await expectNotes(other, 'notes', acknowledged);
});
