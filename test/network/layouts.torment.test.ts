import { expect, test } from 'vitest';
import { sized } from '../fixtures/size.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { untilAllDirect, untilForwarded, untilPaths } from '../fixtures/testBed/pathChecks.ts';
import { deployNotes, expectEverythingWorks } from '../fixtures/testBed/systemCheck.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

async function startAndCheck(bed: TestBed): Promise<void> {
  await bed.startSystem();
  await deployNotes(bed);

  await expectEverythingWorks(bed);
}

async function checkIpv6(): Promise<void> {
  const bed = bedForTest({ isIpv6: true });

  await startAndCheck(bed);
  await untilAllDirect(bed);
}

async function checkOneNat(): Promise<void> {
  const bed = bedForTest({ nat: { c: '192.168.1' } });

  await startAndCheck(bed);
  await untilPaths(bed, [
    { from: 'a', to: 'c', path: 'dial-back' },
    { from: 'c', to: 'a', path: 'direct' },
  ]);

  await bed.first.selfman('apps lead notes db c');
  await expectEverythingWorks(bed);
}

async function checkTwoNats(secondLan: string): Promise<void> {
  const bed = bedForTest({ machines: 4, nat: { c: '192.168.1', d: secondLan } });

  await startAndCheck(bed);
  await untilForwarded(bed, 'c', 'd');
}

async function checkSlowLinks(): Promise<void> {
  const bed = bedForTest();
  await bed.network.shapeAll({ delayMs: 40, loss: 0.005 });

  await startAndCheck(bed);

  for (const { roundTripMs } of await untilAllDirect(bed)) expect(roundTripMs).toBeGreaterThan(75);
}

const layouts = Object.entries({
  'IPv6 only': checkIpv6,
  'one machine behind NAT, also as the primary': checkOneNat,
  'two of four machines behind NATs, with different private addresses': () => checkTwoNats('192.168.2'),
  'two of four machines behind NATs, with the same private address': () => checkTwoNats('192.168.1'),
  'round trips of 80 ms and 0.5 % loss': checkSlowLinks,
});

test.for(sized({ small: layouts.slice(0, 2), large: layouts }))(
  'everything works with %s',
  { timeout: testMsMax },
  ([, check]) => check(),
);
