import { expect, test } from 'vitest';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { untilAllDirect, untilForwarded, untilPaths } from '../fixtures/testBed/pathChecks.ts';
import { deployNotes, expectEverythingWorks } from '../fixtures/testBed/systemCheck.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

async function startAndCheck(bed: TestBed): Promise<void> {
  await bed.startSystem();
  await deployNotes(bed);

  await expectEverythingWorks(bed);
}

test('everything works with IPv6 only', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ isIpv6: true });

  await startAndCheck(bed);
  await untilAllDirect(bed);
});

test('everything works with one machine behind NAT, also as the primary', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ nat: { c: '192.168.1' } });

  await startAndCheck(bed);
  await untilPaths(bed, [
    { from: 'a', to: 'c', path: 'dial-back' },
    { from: 'c', to: 'a', path: 'direct' },
  ]);

  await bed.first.selfman('apps lead notes db c');
  await expectEverythingWorks(bed);
});

test.each([
  ['different private addresses', '192.168.2'],
  ['the same private address', '192.168.1'],
])('everything works with two of four machines behind NATs, with %s', { timeout: testMsMax }, async (_name, lan) => {
  const bed = bedForTest({ machines: 4, nat: { c: '192.168.1', d: lan } });

  await startAndCheck(bed);
  await untilForwarded(bed, 'c', 'd');
});

test('everything works with round trips of 80 ms and 0.5 % loss', { timeout: testMsMax }, async () => {
  const bed = bedForTest();
  await bed.network.shapeAll({ delayMs: 40, loss: 0.005 });

  await startAndCheck(bed);

  for (const { roundTripMs } of await untilAllDirect(bed)) expect(roundTripMs).toBeGreaterThan(75);
});
