import { test } from 'vitest';
import { bedForTest, testMsMax } from '../testBed/bedForTest.ts';
import { untilAllDirect } from '../testBed/pathChecks.ts';
import { deployNotes, expectEverythingWorks } from '../testBed/systemCheck.ts';

test('everything works with only the peer port open between machines', { timeout: testMsMax }, async () => {
  const bed = bedForTest();
  await bed.startSystem();
  await deployNotes(bed);

  await expectEverythingWorks(bed);
  await untilAllDirect(bed);
});
