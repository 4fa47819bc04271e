import { test } from 'vitest';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { untilAllDirect } from '../fixtures/testBed/pathChecks.ts';
import { deployNotes, expectEverythingWorks } from '../fixtures/testBed/systemCheck.ts';

test('everything works with only the peer port open between machines', { timeout: testMsMax }, async () => {
  const bed = bedForTest();
  await bed.startSystem();
  await deployNotes(bed);

  await expectEverythingWorks(bed);
  await untilAllDirect(bed);
});
